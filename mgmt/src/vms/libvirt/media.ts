import { ApiError } from '../../core/api/errors.ts'
import { writeXml } from '../../core/lib/xml.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import { isTrayClosed } from '../../system/libvirt/virsh-error.ts'
import { cdromElement } from '../domain-xml/devices.ts'
import { alias } from '../domain-xml/spec.ts'
import { targetsOf } from '../domain-xml/targets.ts'
import { asApiError } from './messages.ts'

const ATTEMPTS = 10

/**
 * libvirt opens the tray and swaps the medium in separate steps, and the guest can close the tray between them:
 * firmware and kernel do so whenever they reset the drive during a boot. The change is then simply repeated.
 */
export async function changeMedia(
  virsh: Pick<Virsh, 'dumpXml' | 'updateDevice'>,
  id: string,
  path: string | null,
): Promise<void> {
  const target = targetsOf(await virsh.dumpXml(id, 'live')).get(alias.cdrom)
  if (target === undefined) throw new ApiError('illegal_state', 'This VM has no CD-ROM drive. Restart it to get one.')
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    try {
      return await virsh.updateDevice(id, writeXml(cdromElement(path, target)))
    } catch (error) {
      if (!isTrayClosed(error)) throw asApiError(error)
    }
  }
  throw new ApiError('illegal_state', 'The guest keeps closing the tray of its CD-ROM drive. Try again in a moment.')
}
