import type { MachineDriver } from './machine.driver.ts'

const GIB = 1024 ** 3

/** A machine under constant light load. */
export const simulatedMachine: MachineDriver = {
  async read(interfaces) {
    const at = (perSecond: number) => process.uptime() * perSecond
    const read = { reads: at(40), readBytes: at(2e6), readSeconds: at(0.01) }
    const written = { writes: at(90), writtenBytes: at(5e6), writeSeconds: at(0.04) }
    const faults = { rxErrors: 0, rxDrops: 0, txErrors: 0, txDrops: 0 }
    return {
      cpuModes: Object.entries({ user: 2, system: 0.5, iowait: 0.1, idle: 13.4 }).map(([mode, rate]) => ({
        mode,
        seconds: at(rate),
      })),
      pressure: ['cpu', 'memory', 'io'].map(resource => ({ resource, tasks: 'some', seconds: at(0.01) })),
      swap: { sizeBytes: 0, usedBytes: 0 },
      disks: [{ device: 'nvme0n1', ...read, ...written, busySeconds: at(0.05) }],
      interfaces: interfaces.map(device => ({ device, rxBytes: at(3e6), txBytes: at(1e6), ...faults })),
      fileSystems: [{ mountpoint: '/var', capacityBytes: 8 * GIB, availableBytes: 7 * GIB }],
    }
  },
  temperatures: async () => [48, 51].map(celsius => ({ chip: 'k10temp', label: 'Tctl', celsius })),
}
