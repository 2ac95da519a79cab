import { createHash } from 'node:crypto'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { HostPort } from '../overview/host.port.ts'
import type { TimeDriver } from './time.driver.ts'
import type { HostTime, TimeConfig } from './time.schema.ts'

export interface TimeService {
  /** With a tag that changes with the config. Throws `not_found`. */
  get(hostId: string): Promise<{ time: HostTime; tag: number }>
  /**
   * Persisted and applied when it resolves. Throws `not_found`, `etag_mismatch`, `invalid_request` for a zone that the
   * host does not have.
   */
  set(hostId: string, config: TimeConfig, ifTag: (tag: number) => void): Promise<HostTime>
  zones(hostId: string): Promise<string[]>
}

const tagOf = (config: TimeConfig): number =>
  Number.parseInt(createHash('sha256').update(JSON.stringify(config)).digest('hex').slice(0, 12), 16)

export function createTimeService(
  core: Pick<Core, 'events' | 'log'>,
  driver: TimeDriver,
  hosts: HostPort,
): TimeService {
  /** One change at a time, because each is compared with the result of the previous one. */
  const inTurn = inTurns()
  const requireHost = (hostId: string) => {
    if (!hosts.hostIds().includes(hostId)) throw notFound('host', hostId)
  }
  const get = async (hostId: string) => {
    requireHost(hostId)
    const [config, state] = await Promise.all([driver.read(hostId), driver.state(hostId)])
    return { time: { config, state }, tag: tagOf(config) }
  }

  const set = async (hostId: string, config: TimeConfig, ifTag: (tag: number) => void): Promise<HostTime> => {
    const current = await driver.read(hostId)
    ifTag(tagOf(current))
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
    return (await get(hostId)).time
  }

  return {
    get,
    async set(hostId, config, ifTag) {
      requireHost(hostId)
      return await inTurn(() => set(hostId, config, ifTag))
    },
    async zones(hostId) {
      requireHost(hostId)
      return await driver.zones(hostId)
    },
  }
}
