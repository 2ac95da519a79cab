import { ApiError } from '../../core/api/errors.ts'
import { listTimeZones } from '../../system/systemd/timesync.ts'
import type { TimeDriver } from './time.driver.ts'
import { syncProblem } from './time.rules.ts'
import type { TimeConfig } from './time.schema.ts'

export interface SimTimeOptions {
  now?: () => number
  /** Time until the clock is synchronised with new servers. */
  syncMs?: number
  chaosPercent?: number
  random?: () => number
}

const NETWORK_SERVER = '192.0.2.123'

/** Clocks of simulated hosts. Servers with `error` in their name do not respond. */
export function createSimTimeDriver(options: SimTimeOptions = {}): TimeDriver {
  const { now = Date.now, syncMs = 3_000, chaosPercent = 0, random = Math.random } = options
  const hosts = new Map<string, { config: TimeConfig; since: number }>()
  const of = (hostId: string) => {
    const known = hosts.get(hostId) ?? { config: { timeZone: 'UTC', ntpServers: [] }, since: now() - 3_600_000 }
    hosts.set(hostId, known)
    return known
  }

  return {
    read: async hostId => of(hostId).config,

    async write(hostId, config) {
      if (random() * 100 < chaosPercent) throw new ApiError('unavailable', 'The host is not responding. Try again.')
      const same = JSON.stringify(of(hostId).config.ntpServers) === JSON.stringify(config.ntpServers)
      hosts.set(hostId, { config, since: same ? of(hostId).since : now() })
    },

    async state(hostId) {
      const { config, since } = of(hostId)
      const server = config.ntpServers.find(name => !name.includes('error'))
      const responses = config.ntpServers.length === 0 || server !== undefined
      const synchronised = responses && now() - since >= syncMs
      return {
        now: new Date(now()).toISOString(),
        timeZone: config.timeZone,
        running: true,
        synchronised,
        problem: responses ? null : syncProblem(config.ntpServers.map(name => [name, 'silent'])),
        lastSyncAt: synchronised ? new Date(Math.max(since, now() - (now() % 512_000))).toISOString() : null,
        server: server ?? config.ntpServers[0] ?? NETWORK_SERVER,
        address: responses ? NETWORK_SERVER : null,
        offsetMs: synchronised ? Math.round(Math.sin(now() / 90_000) * 300) / 100 : null,
        networkServers: [NETWORK_SERVER],
      }
    },

    async zones() {
      const installed = await listTimeZones()
      return installed.length > 0 ? installed : ['UTC', ...Intl.supportedValuesOf('timeZone')]
    },
  }
}
