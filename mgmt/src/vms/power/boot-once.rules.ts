import type { BootSource } from './boot-once.schema.ts'

/** Long enough for a console to reconnect, and for its user to react. */
export const BOOT_MENU_SECONDS = 20

export const BOOT_SOURCES: Record<BootSource, string> = {
  cdrom: 'the CD/DVD',
  network: 'the network',
  menu: 'the boot menu',
}

interface Devices {
  hasMedium: boolean
  nics: readonly { connected?: boolean | undefined }[]
}

/** Why a VM cannot boot from a source, so that its guest would be interrupted for nothing. */
export function whyNoBootFrom(source: BootSource, { hasMedium, nics }: Devices): string | undefined {
  if (source === 'cdrom' && !hasMedium) return 'Insert an ISO first'
  if (source === 'network' && nics.every(({ connected }) => connected === false))
    return 'Connect a network adapter first'
  return undefined
}
