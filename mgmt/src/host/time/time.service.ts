import { createHash } from 'node:crypto'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import type { TimeDriver } from './time.driver.ts'
import type { HostTime, TimeConfig } from './time.schema.ts'

export interface TimeService {
  /** With a revision that changes with the config. Throws `not_found`. */
  get(hostId: string): Promise<{ settings: HostTime; revision: number }>
  /**
   * Persisted and applied when it resolves. Throws `not_found`, `etag_mismatch`, `invalid_request` for a zone that the
   * host does not have.
   */
  set(hostId: string, config: TimeConfig, ifRevision: (revision: number) => void): Promise<HostTime>
  zones(hostId: string): Promise<string[]>
}

const revisionOf = (config: TimeConfig): number =>
  Number.parseInt(createHash('sha256').update(JSON.stringify(config)).digest('hex').slice(0, 12), 16)

export function createTimeService(
  core: Pick<Core, 'events' | 'log'>,
  driver: TimeDriver,
  hosts: HostPort,
): TimeService {
  /** One change at a time, because each is compared with the result of the previous one. */
  const inTurn = inTurns()
  const get = async (hostId: string) => {
    requireHost(hosts, hostId)
    const [config, state] = await Promise.all([driver.read(hostId), driver.state(hostId)])
    return { settings: { config, state }, revision: revisionOf(config) }
  }

  const set = async (hostId: string, config: TimeConfig, ifRevision: (revision: number) => void): Promise<HostTime> => {
    const current = await driver.read(hostId)
    ifRevision(revisionOf(current))
    const isKnown = config.timeZone === current.timeZone || (await driver.zones(hostId)).includes(config.timeZone)
    if (!isKnown) {
      throw new ApiError('invalid_request', `There is no time zone ${config.timeZone}.`, {
        details: { timeZone: 'is not in the time zone database of this version' },
      })
    }
    const servers = [...new Set(config.ntpServers)]
    try {
      await driver.write(hostId, { timeZone: config.timeZone, ntpServers: servers })
    } catch (error) {
      if (error instanceof ApiError) throw error
      throw new ApiError('unavailable', 'The time settings could not be applied. See the logs of the host.', {
        cause: error,
      })
    }
    core.log.info({ host: hosts.hostName(hostId), ...config }, 'time settings were changed')
    core.events.resource('hosts', hostId, 'updated')
    return (await get(hostId)).settings
  }

  return {
    get,
    async set(hostId, config, ifRevision) {
      requireHost(hosts, hostId)
      return await inTurn(() => set(hostId, config, ifRevision))
    },
    async zones(hostId) {
      requireHost(hosts, hostId)
      return await driver.zones(hostId)
    },
  }
}
