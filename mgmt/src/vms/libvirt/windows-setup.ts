import { retry } from '../../core/lib/retry.ts'
import { readQcow2 } from '../../system/disks/qemu-img.ts'
import { readAt } from '../../system/files/files.ts'
import { logTail, removeSeed, writeSeed } from '../../system/libvirt/libvirt-files.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import { isTrayClosed } from '../../system/libvirt/virsh-error.ts'
import { sumOf } from '../../system/libvirt/virsh-output.ts'
import { isoWith } from '../cloud-init/seed-iso.rules.ts'
import { ejectedSetupDrive } from '../domain-xml/setup-cd.ts'
import { files } from '../domain-xml/spec.ts'
import type { VmSpec, WindowsSetupDriver } from '../vm.driver.ts'

/** Reaches the last of the usual signatures, that of Btrfs at 64 KiB. */
const SIGNATURE_BYTES = 68 * 1024
/** Firmware and prompt read much less than this, and the boot image of Windows Setup has hundreds of megabytes. */
const BOOTED_BYTES = 32 * 2 ** 20
/** Unlike Enter, Space or Escape, it starts nothing in the firmware, the boot manager or Setup. */
const BOOT_KEY = 'KEY_UP'
const SERIAL_BYTES = 64 * 1024

/** Writes the CD for Windows Setup, if the VM has one. */
export async function writeSetupCd({ id, setupFiles }: VmSpec): Promise<void> {
  if (setupFiles !== undefined) await writeSeed(files.setupCd(id), isoWith('UNATTEND', setupFiles))
}

export const removeSetupCd = (id: string): Promise<void> => removeSeed(files.setupCd(id))

export const libvirtWindowsSetup = (virsh: Virsh): WindowsSetupDriver => ({
  async isBlank({ path, format }, signal) {
    const start = await (format === 'raw'
      ? readAt(path, 0, SIGNATURE_BYTES)
      : readQcow2(path, 0, SIGNATURE_BYTES, signal))
    return start.equals(Buffer.alloc(SIGNATURE_BYTES))
  },

  async pressBootKey(id) {
    const stats = await virsh.stats(id)
    if (stats === undefined || (sumOf(stats, 'block', 'rd.bytes') ?? 0) > BOOTED_BYTES) return false
    await virsh.inSession({ name: 'send-key', args: [id, BOOT_KEY] })
    return true
  },

  serialOutput: async id => String(await logTail(files.serialLog(id), SERIAL_BYTES)),

  async removeCd(id) {
    const drive = ejectedSetupDrive((await virsh.findXml(id, 'live')) ?? '<domain/>')
    if (drive !== undefined)
      await retry(() => virsh.updateDevice(id, drive), { everyMs: 100, attempts: 10, when: isTrayClosed })
    await removeSetupCd(id)
  },
})
