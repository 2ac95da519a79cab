import { readFile, writeFile } from 'node:fs/promises'
import { copySimDisk, growSimDisk, mergeSimDisk } from '../../storage/driver/layer.sim.ts'
import { createSimVmDriver } from '../../vms/sim/vm.driver.sim.ts'
import type { VmDriver } from '../../vms/vm.driver.ts'

/** A simulated hypervisor that outlives services, and keeps a number as the UEFI variables of each VM. */
export function walkHypervisor(variablesOnPeer: (vmId: string) => number | undefined) {
  const files = { mergeFiles: mergeSimDisk, growFile: growSimDisk, copyFile: copySimDisk }
  const { simulate, ...sim } = createSimVmDriver({ delayMs: 0, ...files })
  const variables = new Map<string, number | undefined>()
  let hasBooted = true
  const driver: VmDriver = {
    ...sim,
    close: async () => {},
    isAutostartDue: async () => hasBooted,
    async autostartDone() {
      hasBooted = false
    },
    async undefine(id) {
      await sim.undefine(id)
      variables.delete(id)
    },
    async expectVm(spec, ...how) {
      variables.set(spec.id, variablesOnPeer(spec.id))
      return await sim.expectVm(spec, ...how)
    },
    firmwareVersion: async id => String(variables.get(id)),
    async saveFirmware(id, to) {
      if (variables.get(id) !== undefined) await writeFile(to.variables, String(variables.get(id)))
    },
    async restoreFirmware(id, from) {
      const text = await readFile(from.variables, 'utf8').catch(() => undefined)
      if (text !== undefined) variables.set(id, Number(text))
    },
  }
  return {
    driver,
    simulate,
    variables,
    close: sim.close,
    async powerOff() {
      hasBooted = true
      for (const id of variables.keys()) await sim.endExpecting(id)
      for (const { id } of await sim.list()) simulate.power(id, 'off')
    },
  }
}
