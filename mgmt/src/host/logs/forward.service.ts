import { ApiError } from '../../core/api/errors.ts'
import type { Core, Service } from '../../core/api/ports.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { changedMeanwhile } from '../../core/kinds/transaction.ts'
import { checkCaCertificates } from '../../core/lib/certificates.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import type { ForwardDriver } from './forward.driver.ts'
import { type Forward, ForwardConfig, type ForwardState, NOT_FORWARDED } from './forward.schema.ts'
import { type Forwarder, type ForwarderOptions, startForwarder } from './forwarder.ts'
import type { LogDriver } from './log.driver.ts'
import { whyNotForward } from './syslog.rules.ts'

export interface ForwardService extends Service {
  /** Throws `not_found`. */
  get(hostId: string): Promise<{ settings: Forward; revision: number }>
  /** Persisted when it resolves. Throws `not_found`, `etag_mismatch`, `invalid_request`. */
  set(hostId: string, config: ForwardConfig, ifRevision: (revision: number) => void): Promise<Forward>
}

const forwardRecord = defineRecord({ key: 'settings/log-forward-', schema: ForwardConfig, scope: 'host' })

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
  const records = openRecords(core.hostStore, forwardRecord)
  const read = async (hostId: string) => (await records.get(hostId)) ?? { value: NOT_FORWARDED, revision: 0 }
  const running = new Map<string, Forwarder>()
  const began = new Date().toISOString()
  const inTurn = inTurns()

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
    requireHost(hosts, hostId)
    const { value: config, revision } = await read(hostId)
    return { settings: { config, state: (await running.get(hostId)?.state()) ?? off() }, revision }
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
      for (const hostId of hosts.hostIds()) begin(hostId, (await read(hostId)).value)
    },
    async close() {
      await Promise.all([...running.keys()].map(end))
    },
    get,
    async set(hostId, config, ifRevision) {
      requireHost(hosts, hostId)
      check(config)
      return await inTurn(async () => {
        const { revision } = await read(hostId)
        ifRevision(revision)
        if ((await records.put(hostId, config, revision)) === undefined) throw changedMeanwhile()
        await end(hostId)
        begin(hostId, config)
        core.log.info(
          { host: hosts.hostName(hostId), server: config.server, enabled: config.enabled },
          'log forwarding',
        )
        core.events.resource('hosts', hostId, 'updated')
        return (await get(hostId)).settings
      })
    },
  }
}
