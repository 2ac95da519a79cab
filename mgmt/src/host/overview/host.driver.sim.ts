import { createHash } from 'node:crypto'
import { ApiError } from '../../core/api/errors.ts'
import type { HostDriver, HostSample } from './host.driver.ts'
import { hostIdOf } from './host-id.ts'
import { simulatedFacts, simulatedNics } from './sim-inventory.ts'

export interface SimHostOptions {
  version: string
  /** The hosts run a live system. */
  live?: boolean
  /** The hosts run in an emulator. */
  emulated?: boolean
  /** Names of the hosts; the first is the one the service runs on. A name with `error-503` refuses every change. */
  names?: readonly string[]
  /** The number of the first host, from which its model, address and load follow. */
  firstNumber?: number
  /** Unix milliseconds; tests use their own clock. */
  now?: () => number
  /** Called when a host is powered off or rebooted. */
  onReboot?(hostId: string): void
  /** How long a host is offline after a reboot or power-off; it always comes back. */
  downMs?: number
  /** While true, a host that went down does not return. */
  isHeld?: () => boolean
  /** Percentage of calls that fail. */
  chaosPercent?: number
  /** Static addresses of a host, which replace those from DHCP. */
  addressesOf?: (hostId: string) => string[] | undefined
  random?: () => number
}

const GIB = 1024 ** 3
export const SIM_HOST_NAMES = ['alpha', 'bravo', 'charlie'] as const

interface SimHost {
  id: string
  name: string
  /** The name after a restart. */
  stored: string
  bootedAt: number
  cpuLevel: number
  /** Unix milliseconds until which it does not respond. */
  downUntil: number
}

/** Load of a host between 0 and 1: a slow and a fast wave, reproducible for the same time. */
export function simulatedLoad(index: number, timeMs: number): number {
  const minutes = timeMs / 60_000
  const slow = Math.sin(minutes / (7 + index * 3) + index * 2)
  const fast = Math.sin(minutes * (2.1 + index * 0.4))
  return 0.32 + 0.18 * slow + 0.07 * fast + 0.03 * Math.sin(minutes * 11.3)
}

/** Integral of `simulatedLoad` since the boot, like a counter of the kernel. */
function integral(index: number, fromMs: number, toMs: number): number {
  const wave = (period: number, phase: number, amplitude: number) => {
    const at = (ms: number) => -Math.cos(ms / 60_000 / period + phase) * period * 60 * amplitude
    return at(toMs) - at(fromMs)
  }
  const seconds = (toMs - fromMs) / 1000
  return (
    0.32 * seconds +
    wave(7 + index * 3, index * 2, 0.18) +
    wave(1 / (2.1 + index * 0.4), 0, 0.07) +
    wave(1 / 11.3, 0, 0.03)
  )
}

/**
 * The id follows from the name, so that several simulations can be hosts of one cluster. The parts of the name that
 * make a host fail are ignored.
 */
export function simHostId(fullName: string): string {
  const name = fullName.replace(/-error-\w+$/, '')
  const known: readonly string[] = SIM_HOST_NAMES
  const index = known.indexOf(name)
  const machineId = index < 0 ? createHash('sha256').update(name).digest('hex').slice(0, 32) : index.toString(16)
  return hostIdOf(machineId.padStart(32, '0'))
}

/** Several simulated machines with plausible, reproducible metrics. Rebooted hosts are offline for a while. */
export function createSimHostDriver(options: SimHostOptions): HostDriver {
  const {
    version,
    names = SIM_HOST_NAMES,
    firstNumber = 0,
    now = Date.now,
    downMs = 20_000,
    chaosPercent = 0,
    live = false,
    emulated = false,
    isHeld = () => false,
  } = options
  const random = options.random ?? Math.random
  const started = now()
  const hosts = names.map((name, index): SimHost => {
    const id = simHostId(name)
    // The firmware of this one has AVX disabled, so it limits the CPU baseline of the cluster.
    const cpuLevel = name.startsWith('bravo') ? 2 : 4
    return {
      id,
      name,
      stored: name,
      cpuLevel,
      bootedAt: started - ((firstNumber + index) * 11 + 3) * 86_400_000,
      downUntil: 0,
    }
  })

  /** Hosts that went down since the service last observed them. */
  const unnoticed = new Set<string>()
  const silent = ({ name }: SimHost) =>
    new ApiError('unavailable', `The host ${name} is not responding. Try again in a moment.`)

  /** Returns the host, or throws while it is offline. */
  const reach = (hostId: string): { host: SimHost; index: number } => {
    const index = hosts.findIndex(({ id }) => id === hostId)
    const host = hosts[index]
    if (host === undefined) throw new Error(`simulated host ${hostId} does not exist`)
    const chaos = random() * 100 < chaosPercent
    if (chaos || now() < host.downUntil || (host.downUntil > 0 && isHeld())) {
      throw silent(host)
    }
    host.downUntil = 0
    return { host, index: firstNumber + index }
  }

  const refuseOnRequest = (name: string) => {
    if (name.includes('error-503'))
      throw new ApiError('unavailable', 'The operation failed on the host. Try again later.')
  }

  return {
    async hosts() {
      return hosts.map(({ id, name }) => ({ id, name, isEmulated: emulated }))
    },

    async facts(hostId) {
      const { host, index } = reach(hostId)
      const facts = simulatedFacts(index, version, new Date(host.bootedAt).toISOString())
      return { ...facts, cpu: { ...facts.cpu, level: host.cpuLevel }, live }
    },

    async guestCpu() {
      return { vendor: 'AMD', model: 'EPYC-Genoa', features: ['aes', 'pcid', 'sse4.2', 'svm'], missing: [] }
    },

    async nics(hostId) {
      // Each observation asks for them. A service that missed the reboot would wait for it forever.
      const wasDown = unnoticed.delete(hostId)
      const { host, index } = reach(hostId)
      if (wasDown) throw silent(host)
      return simulatedNics(index, options.addressesOf?.(hostId))
    },

    async sample(hostId): Promise<HostSample> {
      const { host, index } = reach(hostId)
      const time = now()
      const load = simulatedLoad(index, time)
      const work = integral(index, host.bootedAt, time)
      const ticks = ((time - host.bootedAt) / 1000) * 100 * 32
      return {
        cpuBusy: work * 100 * 32,
        cpuTotal: ticks,
        memoryUsedBytes: Math.round((40 + index * 12 + 20 * load) * GIB),
        diskReadBytes: work * 14e6,
        diskWriteBytes: work * 22e6,
        diskReadOps: work * 420,
        diskWriteOps: work * 610,
        diskReadWaitMs: work * 420 * 0.4,
        diskWriteWaitMs: work * 610 * 1.1,
        netRxBytes: work * 48e6,
        netTxBytes: work * 31e6,
        stalled: { cpu: work * 0.05, memory: 0, io: work * 0.02 },
        loadAverage: [load * 32, load * 31, load * 29].map(value => Math.round(value * 100) / 100),
      }
    },

    async act(hostId, action) {
      const { host } = reach(hostId)
      refuseOnRequest(host.name)
      host.downUntil = now() + downMs * (action === 'reboot' ? 1 : 3)
      host.bootedAt = host.downUntil
      unnoticed.add(hostId)
      options.onReboot?.(hostId)
    },

    async setHostName(hostId, name, lasting) {
      const { host } = reach(hostId)
      refuseOnRequest(name)
      host.name = name
      if (lasting) host.stored = name
    },

    storedHostName: async hostId => reach(hostId).host.stored,
  }
}
