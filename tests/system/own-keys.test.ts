import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { copyFile } from 'node:fs/promises'
import { join } from 'node:path'
import { it } from 'vitest'
import { ensureIso } from '../../image/iso.ts'
import { Appliance } from '../../image/qemu/appliance.ts'
import { findFirmware } from '../../image/qemu/firmware.ts'
import { inRepo } from '../lib/paths.ts'
import { BOOT_MS, CPUS, chosenAccelerator } from './emulated-machine.ts'
import { freePorts, machineDirectory } from './machine.ts'
import { inRescueShell } from './rescue-shell.ts'

/** Writes UEFI variables that trust nothing but the image's certificate, with the program from the image's build tools. */
async function writeOwnKeys(path: string): Promise<void> {
  await copyFile(findFirmware().vars, `${path}.blank`)
  const tools = execFileSync(inRepo('scripts/tools-tree.sh'), { encoding: 'utf8' }).trim()
  const keys = ['--set-pk', '--add-kek', '--add-db'].flatMap(to => [to, randomUUID(), inRepo('keys/secure-boot.crt')])
  execFileSync('unshare', [
    ...['--mount', 'sh', '-c', 'mount --bind "$0/usr" /usr && exec virt-fw-vars "$@"', tools],
    ...['--loglevel', 'warning', '--input', `${path}.blank`, '--output', path, '--secure-boot', ...keys],
  ])
}

it('firmware that has only our keys boots the ISO without shim', { timeout: 2 * BOOT_MS }, async () => {
  const dir = await machineDirectory('own-keys')
  const disk = join(dir, 'blank.qcow2')
  execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', disk, '1G'])
  await writeOwnKeys(join(dir, 'uefi-vars.fd'))
  const medium = { as: 'cd' as const, file: await ensureIso({ shim: false }) }
  const [httpsPort] = await freePorts()
  const machine = { accel: await chosenAccelerator(), memoryMiB: 2048, cpus: CPUS }
  await using appliance = await Appliance.start({ dir, disk, medium, httpsPort, ...machine })
  const command = 'echo root=$(findmnt -no FSTYPE /) secure=$(od -An -j4 -tu1 /sys/firmware/efi/efivars/SecureBoot-*)'
  await inRescueShell(appliance, command, /root=erofs secure= 1/)
})
