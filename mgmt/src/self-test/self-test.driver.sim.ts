import { randomBytes } from 'node:crypto'
import type { MachineFacts, SelfTestDriver } from './self-test.driver.ts'
import type { TestedVms } from './self-test.port.ts'

export const SIM_MACHINE: MachineFacts = {
  hypervisor: 'none',
  driverless: [],
  kernelLog: { missingFirmware: [], unsupportedSectorSizes: [], iommuAddressBits: 46 },
  clockSource: 'tsc',
  scaling: { driver: 'intel_pstate', governor: 'powersave' },
  vulnerabilities: { meltdown: 'Not affected', mds: 'Mitigation: Clear CPU buffers; SMT vulnerable' },
  watchdogs: [{ identity: 'iTCO_wdt', timeoutSeconds: 30, pretimeoutSeconds: 0, isAlarmOnly: false }],
  tpmVersion: '2',
  hasSecureBoot: true,
  optionRoms: 2,
  bmcSensors: [{ name: 'Fan 1', status: 'ok', reading: '5400 RPM' }],
  memoryErrors: [{ label: 'DIMM A1', corrected: 0, uncorrected: 0 }],
  crashRecords: 0,
  sectorBytes: { nvme0n1: 512 },
  syncMs: 0.4,
}

/** A sound server, whose guests find the hardware that their VMs have. */
export function createSimSelfTestDriver(vms: TestedVms): SelfTestDriver {
  /** `overwritten` is what a revert brings back. A revert begins a new run of the VM. */
  const data = new Map<string, { written: string; overwritten: string | undefined; startedAt: string | null }>()
  return {
    readMachine: async () => SIM_MACHINE,
    availableMemoryBytes: () => Number.POSITIVE_INFINITY,
    clockWindowMs: 200,
    hotPlugMs: 0,
    buildGuest: async () => {},
    installGuest: async () => {},
    discardGuest: async () => {},
    untilBooted: async () => {},
    async ask(vmId, request) {
      const { config, state } = vms.get(vmId).vm
      if (state.power !== 'running') throw new Error('The guest has stopped.')
      const known = data.get(vmId)
      switch (request) {
        case 'platform': {
          const nic = config.nics[0]?.model.replace('virtio', 'virtio_net')
          const hypervisor = config.guestType === 'windows' ? 'MicrosoftHv' : 'KVMKVMKVM'
          return [config.firmware, config.secureBoot && 'secure-boot', config.tpm && 'tpm', nic, hypervisor]
            .filter(Boolean)
            .join(' ')
        }
        case 'size':
          return [config.cpus, config.memoryMiB, config.disks.length, config.nics.length].join(' ')
        case 'cpu':
          return /\d$/.exec(config.cpuModel ?? '')?.[0] ?? '4'
        case 'uptime':
          return String(performance.now() / 1000)
        case 'write': {
          const written = randomBytes(16).toString('hex')
          const hasSnapshot = (await vms.snapshots.list(vmId)).currentId !== null
          data.set(vmId, { written, overwritten: hasSnapshot ? known?.written : undefined, startedAt: state.startedAt })
          return written
        }
        case 'read-disk':
        case 'read-memory':
          return (known?.startedAt === state.startedAt ? undefined : known?.overwritten) ?? known?.written ?? ''
        default:
          return 'leased'
      }
    },
  }
}
