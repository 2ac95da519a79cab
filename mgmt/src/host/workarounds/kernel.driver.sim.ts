import type { HostPort, HostPowerPort, HostStatePort } from '../overview/host.port.ts'
import type { KernelDriver } from './kernel.driver.ts'
import { NO_KERNEL_SETTINGS } from './kernel.rules.ts'
import type { KernelConfig } from './kernel.schema.ts'

const MODULES = new Map([
  ['e1000e', ['copybreak', 'InterruptThrottleRate', 'IntMode', 'SmartPowerDownEnable']],
  ['ice', ['debug']],
  ['kvm', ['ignore_msrs', 'report_ignored_msrs']],
  ['mei_me', []],
  ['nvme', ['poll_queues']],
  ['vfio_pci', ['ids', 'disable_idle_d3']],
])

/** A trial follows the reboots of the simulated hosts. */
export function createSimKernelDriver(hosts: HostPort & HostPowerPort & HostStatePort): KernelDriver {
  const settings = new Map<string, KernelConfig>()
  /** With the boots that each has seen, the first being that in which it was requested. */
  const trials = new Map<string, { config: KernelConfig; boots: Set<string> }>()
  const noteBoot = (hostId: string) => {
    const bootedAt = trials.has(hostId) ? hosts.get(hostId).host.state.bootedAt : null
    if (bootedAt !== null) trials.get(hostId)?.boots.add(bootedAt)
  }
  return {
    async read(hostId) {
      noteBoot(hostId)
      const confirmed = settings.get(hostId) ?? NO_KERNEL_SETTINGS
      const { config = confirmed, boots = new Set() } = trials.get(hostId) ?? {}
      const isTrialBoot = boots.size === 2
      return {
        confirmed,
        next: boots.size === 1 ? config : null,
        tried: boots.size > 1 ? config : null,
        isTrialBoot,
        commandLine: ['quiet', 'iommu=pt', ...(isTrialBoot ? config : confirmed).arguments].join(' '),
        loadedModules: ['kvm', 'nvme'],
        earlyModules: ['nvme'],
      }
    },
    parametersOf: async module => MODULES.get(module),
    async tryAtNextBoot(hostId, config) {
      trials.set(hostId, { config, boots: new Set() })
      noteBoot(hostId)
    },
    async confirm(hostId, config) {
      settings.set(hostId, config)
      trials.delete(hostId)
    },
    discard: async hostId => void trials.delete(hostId),
    reboot: async hostId => void (await hosts.act(hostId, 'reboot', hosts.hostName(hostId), { name: 'system' }, true)),
  }
}
