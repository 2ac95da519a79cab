import { readFile, truncate, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { partitionsOf } from '../../image/disk-image.ts'
import { ensureIso } from '../../image/iso.ts'
import { Appliance } from '../../image/qemu/appliance.ts'
import { program } from '../../image/qemu/program.ts'
import { artifactPath, saveArtifact } from '../lib/artifacts.ts'
import { colours } from '../lib/picture.ts'
import { decodePng } from '../lib/png.ts'
import { CPUS, chosenAccelerator } from './emulated-machine.ts'
import { freePorts, machineDirectory } from './machine.ts'
import { UsbDrive } from './usb-drive.ts'

const BOOT_MS = 900_000
const MIB = 1024 ** 2
const SECTOR = 512

/** A USB drive with the files that firmware and boot loader read, as created by tools that unpack an ISO. */
async function unpackedOnto(file: string, iso: string): Promise<void> {
  const { esp } = partitionsOf(await program('sfdisk', ['--json', iso]))
  await writeFile(file, '')
  await truncate(file, MIB + esp.size * SECTOR)
  const table = join(file, '../table')
  await writeFile(table, 'label: dos\nstart=2048, type=c, bootable\n')
  await program('sh', ['-c', 'sfdisk --quiet "$1" <"$2"', 'sh', file, table])
  const copied = [`skip=${esp.start}`, `count=${esp.size}`, `seek=${MIB / SECTOR}`]
  await program('dd', [`if=${iso}`, `of=${file}`, `bs=${SECTOR}`, ...copied, 'conv=notrunc', 'status=none'])
}

/** Copying the ISO instead of writing it, using Ventoy, and starting the file with GRUB. */
it.runIf(process.env.FULL === '1')(
  'an unpacked ISO shows what to do, and one that is a file on a drive is found there',
  async () => {
    const dir = await machineDirectory('copied-iso')
    const [iso, disk, unpacked] = [await ensureIso(), join(dir, 'disk.qcow2'), join(dir, 'unpacked.img')]
    await program('qemu-img', ['create', '-q', '-f', 'qcow2', disk, '10G'])
    await unpackedOnto(unpacked, iso)
    const drive = await UsbDrive.make('copied-iso', { 'limiquantix (1).iso': await readFile(iso) }, 1024)
    const [httpsPort] = await freePorts()
    await using appliance = await Appliance.start({
      dir,
      disk,
      httpsPort,
      accel: await chosenAccelerator(),
      memoryMiB: 2048,
      cpus: CPUS,
      debugShell: true,
      medium: { as: 'usb', file: unpacked },
      extraArgs: drive.arguments,
    })
    try {
      await appliance.waitForSerial(/Rufus, and choose "Write in DD Image mode"/, BOOT_MS)
      const screen = artifactPath('copied-iso-screen.png')
      await appliance.screendump(screen)
      expect(colours(decodePng(await readFile(screen)))).toBeGreaterThan(1)
      await drive.plugInto({ appliance })
      // The installer offers neither of the drives that the system needs.
      const [question] = await appliance.waitForSerial(/Disk to install on[\s\S]*Number/, BOOT_MS)
      expect(question).toContain('/dev/vda')
      expect(question).not.toContain('/dev/sdb')
      const { stdout } = await appliance.shell.run('lsblk -nsro NAME,TYPE /dev/mapper/root', 60_000)
      expect(stdout).toMatch(/^loop\d+ loop$/m)
    } finally {
      saveArtifact('copied-iso-serial.log', await appliance.console())
    }
  },
  1_800_000,
)
