import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core, Service } from '../../core/api/ports.ts'
import { checkCaCertificates } from '../../core/lib/certificates.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { HostPort } from '../overview/host.port.ts'
import type { ForwardDriver } from './forward.driver.ts'
import type { Forward, ForwardConfig, ForwardState } from './forward.schema.ts'
import { forwardStore } from './forward.store.ts'
import { type Forwarder, type ForwarderOptions, startForwarder } from './forwarder.ts'
import type { LogDriver } from './log.driver.ts'
import { whyNotForward } from './syslog.rules.ts'

export interface ForwardService extends Service {
  /** Throws `not_found`. */
  get(hostId: string): Promise<{ forward: Forward; revision: number }>
  /** Persisted when it resolves. Throws `not_found`, `etag_mismatch`, `invalid_request`. */
  set(hostId: string, config: ForwardConfig, ifRevision: (revision: number) => void): Promise<Forward>
}

type Times = Pick<ForwarderOptions, 'firstPauseMs' | 'longestPauseMs' | 'keepMs'>

const invalid = (details: Record<string, string>) =>
  new ApiError('invalid_request', 'These forwarding settings are not valid.', { details })

/** Forwards the journals of the hosts. */
export function createForwardService(
  core: Pick<Core, 'hostStore' | 'workers' | 'events' | 'log'>,
  logs: LogDriver,
  driver: ForwardDriver,
  hosts: HostPort,
  times: Times = {},
): ForwardService {
  const records = forwardStore(core.hostStore)
  const running = new Map<string, Forwarder>()
  const began = new Date().toISOString()
  const inTurn = inTurns()

  const requireHost = (hostId: string) => {
    if (!hosts.hostIds().includes(hostId)) throw notFound('host', hostId)
  }
  const off = (): ForwardState => ({
    status: 'off',
    since: began,
    sent: 0,
    lastSentAt: null,
    behindSeconds: null,
    lastError: null,
  })
  const begin = (hostId: string, config: ForwardConfig) => {
    if (!config.enabled) return
    const onChange = () => core.events.resource('hosts', hostId, 'updated')
    const hostName = () => hosts.hostName(hostId)
    running.set(
      hostId,
      startForwarder({ workers: core.workers, hostId, hostName, config, logs, driver, onChange, ...times }),
    )
  }
  const end = async (hostId: string) => {
    await running.get(hostId)?.close()
    running.delete(hostId)
  }
  const get = async (hostId: string) => {
    requireHost(hostId)
    const { config, revision } = await records.get(hostId)
    return { forward: { config, state: (await running.get(hostId)?.state()) ?? off() }, revision }
  }
  const check = (config: ForwardConfig) => {
    const why = whyNotForward(config)
    if (why !== undefined) throw invalid(why)
    if (config.ca === null) return
    try {
      checkCaCertificates(config.ca)
    } catch (error) {
      throw invalid({ ca: error instanceof Error ? error.message : String(error) })
    }
  }

  return {
    async start() {
      for (const hostId of hosts.hostIds()) begin(hostId, (await records.get(hostId)).config)
    },
    async close() {
      await Promise.all([...running.keys()].map(end))
    },
    get,
    async set(hostId, config, ifRevision) {
      requireHost(hostId)
      check(config)
      return await inTurn(async () => {
        const { revision } = await records.get(hostId)
        ifRevision(revision)
        if (!(await records.put(hostId, config, revision))) {
          throw new ApiError('etag_mismatch', 'This resource was changed by someone else. Reload it and try again.')
        }
        await end(hostId)
        begin(hostId, config)
        core.log.info(
          { host: hosts.hostName(hostId), server: config.server, enabled: config.enabled },
          'log forwarding',
        )
        core.events.resource('hosts', hostId, 'updated')
        return (await get(hostId)).forward
      })
    },
  }
}
