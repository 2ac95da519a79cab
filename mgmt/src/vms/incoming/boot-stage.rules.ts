/** How far a guest has come, as far as its host can tell. `stuck`: the firmware has found nothing to boot. */
export type BootStage = 'firmware' | 'stuck' | 'loader'

/** A BIOS reads the first sector of each disk. Any boot loader reads more than this. */
const BIOS_BYTES_PER_DISK = 2048

export const biosStage = (readBytes: number, disks: number): BootStage =>
  readBytes > disks * BIOS_BYTES_PER_DISK ? 'loader' : 'firmware'

/** OVMF reports each boot entry that it tries on the serial port. Its own shell and menu come from a firmware volume. */
export function uefiStage(serial: string, isTruncated: boolean): BootStage {
  const last = serial.match(/BdsDxe: [^\n]*\n/g)?.at(-1)
  // Only a guest prints so much that the lines of the firmware are gone.
  if (last === undefined) return isTruncated ? 'loader' : 'firmware'
  if (/No bootable option|Press any key|starting .* from Fv\(/.test(last)) return 'stuck'
  return last.startsWith('BdsDxe: starting ') ? 'loader' : 'firmware'
}
