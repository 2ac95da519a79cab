import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { describe, it, onTestFinished } from 'vitest'
import { IMAGE } from '../../image/paths.ts'
import { Appliance } from '../../image/qemu/appliance.ts'
import type { Hardware } from '../../image/qemu/arguments.ts'
import { createDisk } from '../../image/qemu/disk.ts'
import { saveArtifact } from '../lib/artifacts.ts'
import { waitForDisplay } from './display.ts'
import { BOOT_MS, CPUS, chosenAccelerator, EmulatedMachine } from './emulated-machine.ts'
import { freePorts, machineDirectory } from './machine.ts'

const NAME = 'second-serial-port'
const PASSPHRASE = 'open sesame'
const hardware: Hardware = { serialPort: 'com2', networkAdapter: 'igb' }

/** Boots a copy of the image that `change` has worked on. */
async function bootChanged(change: (image: string) => void, kernelArguments: string[] = []): Promise<Appliance> {
  const dir = await machineDirectory(NAME)
  const [image, disk] = [join(dir, 'image.raw'), join(dir, 'disk.qcow2')]
  execFileSync('cp', ['--sparse=always', IMAGE, image])
  change(image)
  await createDisk(disk, image, '16G')
  const [httpsPort] = await freePorts()
  const machine = { accel: await chosenAccelerator(), memoryMiB: 1024, cpus: CPUS, hardware }
  const appliance = await Appliance.start({ dir, disk, httpsPort, kernelArguments, ...machine })
  onTestFinished(async ({ task }) => {
    saveArtifact(`${task.name}.log`, await appliance.console())
    await appliance.off()
  })
  return appliance
}

function addState(image: string, content: string): void {
  execFileSync('truncate', ['--size=16G', image])
  execFileSync('sfdisk', ['--append', image], { input: 'start=6GiB, size=4GiB, name=state', stdio: 'pipe' })
  execFileSync('dd', [`if=${content}`, `of=${image}`, 'bs=1M', 'seek=6144', 'conv=notrunc', 'status=none'])
}

/** An encrypted state partition without a file system. */
function addEmptyState(image: string): void {
  const header = `${image}.luks`
  const key = ['--object', `secret,id=key,data=${PASSPHRASE}`, '-o', 'key-secret=key,iter-time=10']
  execFileSync('qemu-img', ['create', '-f', 'luks', ...key, header, '1M'])
  addState(image, header)
}

/** A state partition with a feature that neither e2fsck nor the kernel knows, and without a backup superblock. */
function addUnmountableState(image: string): void {
  const fileSystem = `${image}.ext4`
  execFileSync('mkfs.ext4', ['-q', '-b', '4096', '-L', 'state', fileSystem, '16M'])
  execFileSync('debugfs', ['-w', '-R', 'feature FEATURE_I30', fileSystem], { stdio: 'pipe' })
  addState(image, fileSystem)
}

async function expectOnBothConsoles(appliance: Appliance, text: string): Promise<void> {
  await appliance.waitForSerial(new RegExp(text), BOOT_MS)
  await waitForDisplay(appliance, text, 60_000)
}

describe('a machine whose only serial port is COM2', { timeout: 2 * BOOT_MS }, () => {
  it('names its missing system disk, and shows the failure before it reboots', async () => {
    const deleteRoot = (image: string) => execFileSync('sfdisk', ['--delete', image, '2'])
    const appliance = await bootChanged(deleteRoot, ['systemd.default_device_timeout_sec=150'])
    await expectOnBothConsoles(appliance, 'Waiting for the system disk')
    await expectOnBothConsoles(appliance, 'in the manual. Rebooting in 20 seconds')
    await appliance.waitForSerial(/The boot has failed.*Timed out waiting for device.*BdsDxe/s, BOOT_MS)
  })

  it('asks for its passphrase, and names a damaged state partition', async () => {
    const appliance = await bootChanged(addEmptyState)
    await expectOnBothConsoles(appliance, 'Please enter passphrase for disk')
    await appliance.type(`${PASSPHRASE}\r`)
    await expectOnBothConsoles(appliance, 'which has no readable file system')
  })

  it('shows why its state partition cannot be mounted, and reboots', async () => {
    const appliance = await bootChanged(addUnmountableState)
    await appliance.waitForSerial(/The boot has failed.*Failed: sysroot-var\.mount.*BdsDxe/s, BOOT_MS)
  })

  it('shows its setup code and opens the console menu there', async () => {
    await using appliance = (await EmulatedMachine.boot(NAME, { hardware })).appliance
    await expectOnBothConsoles(appliance, 'Press Enter for the menu')
    await appliance.type('\r')
    await appliance.waitForSerial(/Opening the menu.*Reboot/is, BOOT_MS)
  })
})
