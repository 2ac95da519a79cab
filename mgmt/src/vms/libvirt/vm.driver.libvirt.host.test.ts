import { mkdtemp, rm } from 'node:fs/promises'
import { join } from 'node:path'
import { describe } from 'vitest'
import { createOverlay } from '../../system/disks/qemu-img.layers.ts'
import { exec } from '../../system/exec.ts'
import { snapshotContract } from '../snapshots/snapshots.contract.ts'
import { vmContract } from '../vm.contract.ts'
import { createLibvirtDriver } from './vm.driver.libvirt.ts'

/** Its guests are emulated, and have no network adapter and no system. */
const make = async () => {
  // Not below /tmp: raw caching needs a file system that supports O_DIRECT, and the user of QEMU needs access to it.
  const directory = await mkdtemp('/var/lib/libvirt/images/contract-')
  await exec('chmod', ['711', directory])
  return {
    // Without a system, no guest releases a disk however long it is given.
    driver: createLibvirtDriver({ detachMs: 1_000 }),
    async makeDisk(name: string) {
      const path = join(directory, name)
      const format = name === 'iso' ? 'raw' : 'qcow2'
      if (name !== 'memory') await exec('qemu-img', ['create', '-q', '-f', format, path, '64M'])
      return path
    },
    async makeOverlay(name: string, base: string) {
      await createOverlay(join(directory, name), { path: base, format: 'qcow2' }, 64 * 2 ** 20)
      return join(directory, name)
    },
    serialMarker: undefined,
    cleanUp: () => rm(directory, { recursive: true, force: true }),
  }
}

describe('on a real hypervisor', () => {
  vmContract('libvirt', make)
  snapshotContract('libvirt', make)
})
