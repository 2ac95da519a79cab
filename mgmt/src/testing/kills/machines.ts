import { mkdir, readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { remove, replaceFile } from '../../system/files/files.ts'
import { createSimVmDriver } from '../../vms/sim/vm.driver.sim.ts'
import type { VmDriver, VmSpec } from '../../vms/vm.driver.ts'

const SUFFIX = '.json'

/**
 * A simulated hypervisor whose definitions outlive the service: like libvirt, it keeps each in a file. Its VMs are off,
 * so their disks are changed by the storage alone.
 */
export async function storedMachines(directory: string): Promise<VmDriver> {
  const driver = createSimVmDriver({ delayMs: 1 })
  const pathOf = (id: string) => join(directory, `${id}${SUFFIX}`)
  await mkdir(directory, { recursive: true })
  for (const name of await readdir(directory)) {
    // One that was being written.
    if (!name.endsWith(SUFFIX)) await remove(join(directory, name))
    else await driver.define(JSON.parse(await readFile(join(directory, name), 'utf8')) as VmSpec)
  }
  return {
    ...driver,
    async define(spec, ...how) {
      const isNew = await driver.define(spec, ...how)
      await replaceFile(pathOf(spec.id), JSON.stringify(spec))
      return isNew
    },
    async undefine(id) {
      await driver.undefine(id)
      await remove(pathOf(id))
    },
  }
}
