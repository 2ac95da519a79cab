import { passwordIn, withPasswordHash } from '../../../../installer/answers.fill.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Core, Service } from '../../core/api/ports.ts'
import { changedMeanwhile } from '../../core/kinds/transaction.ts'
import { cachedByKey } from '../../core/lib/cached.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'
import { type MachineList, machineList } from './machines.ts'
import { checkNames, validateAnswerFile } from './pxe.answer-file.ts'
import type { PxeDriver } from './pxe.driver.ts'
import { whyNotServe } from './pxe.rules.ts'
import type { AnswerFileAssignment, Machine, NetworkBoot, PxeConfig } from './pxe.schema.ts'
import { pxeStore } from './pxe.store.ts'
import { notServing, type Serving, startServing } from './serving.ts'

/** Minimum time between two events, because machines send many requests. */
const PUBLISH_MS = 500

export interface PxeService extends Service {
  /** Throws `not_found`. */
  get(hostId: string): Promise<{ settings: NetworkBoot; revision: number }>
  /** Persisted, then started or stopped. Throws `not_found`, `etag_mismatch`, `invalid_request`. */
  set(hostId: string, config: PxeConfig, ifRevision: (revision: number) => void): Promise<NetworkBoot>
  machines(hostId: string): Promise<Machine[]>
  /** Throws `invalid_request` with the invalid lines, `illegal_state` when there are too many machines. */
  assign(hostId: string, assignment: AnswerFileAssignment): Promise<Machine[]>
  /** Deletes a machine with its answer file. Throws `not_found`. */
  forget(hostId: string, mac: string): Promise<void>
}

/** Boots other machines over the network, and installs those with an answer file. */
export function createPxeService(
  core: Pick<Core, 'hostStore' | 'workers' | 'events' | 'log'>,
  driver: PxeDriver,
  hosts: HostPort,
  hash: (password: string) => Promise<string>,
): PxeService {
  const records = pxeStore(core.hostStore)
  const running = new Map<string, Serving>()
  const workers = core.workers.group()
  const inTurn = inTurns()

  const { wake: changed } = workers.addKeyed('network-boot-events', {
    title: 'Publishing the state of network boot',
    pauseMs: PUBLISH_MS,
    run: hostId => core.events.resource('hosts', hostId, 'updated'),
  })
  const listOf = cachedByKey(async (hostId): Promise<MachineList> => {
    const list = machineList(hostId, records, { onChange: () => changed(hostId) })
    await list.load()
    return list
  }, Number.POSITIVE_INFINITY)
  const begin = async (hostId: string, config: PxeConfig) => {
    if (!config.enabled) return
    const onError = (error: unknown) => core.log.error({ err: error, host: hosts.hostName(hostId) }, 'network boot')
    const machines = await listOf(hostId)
    running.set(
      hostId,
      startServing({ workers, hostId, config, driver, machines, onChange: () => changed(hostId), onError }),
    )
  }
  const end = async (hostId: string) => {
    await running.get(hostId)?.close()
    running.delete(hostId)
  }
  const get = async (hostId: string) => {
    requireHost(hosts, hostId)
    const { config, revision } = await records.config(hostId)
    return { settings: { config, state: running.get(hostId)?.state() ?? notServing() }, revision }
  }
  const check = async (hostId: string, config: PxeConfig) => {
    if (!config.enabled) return
    const uplink = await driver.uplink(hostId)
    const why = uplink && whyNotServe(config, uplink.cidr)
    if (why === undefined) return
    const issues = Object.entries(why).map(([path, message]) => ({ in: 'body', path, message }))
    throw new ApiError('invalid_request', `This address range cannot be used: ${issues[0]?.message}.`, {
      details: { issues },
    })
  }

  return {
    async start() {
      for (const hostId of hosts.hostIds()) await begin(hostId, (await records.config(hostId)).config)
    },
    async close() {
      await Promise.all([...running.keys()].map(end))
      await workers.close()
    },
    get,
    async set(hostId, config, ifRevision) {
      requireHost(hosts, hostId)
      return await inTurn(async () => {
        const { revision } = await records.config(hostId)
        ifRevision(revision)
        await check(hostId, config)
        if (!(await records.putConfig(hostId, config, revision))) throw changedMeanwhile()
        await end(hostId)
        await begin(hostId, config)
        core.log.info({ host: hosts.hostName(hostId), enabled: config.enabled, dhcp: config.dhcp.mode }, 'network boot')
        changed(hostId)
        return (await get(hostId)).settings
      })
    },
    async machines(hostId) {
      requireHost(hosts, hostId)
      return (await listOf(hostId)).list()
    },
    async assign(hostId, { answers, machines }) {
      requireHost(hosts, hostId)
      const list = await listOf(hostId)
      const { hostName } = validateAnswerFile(answers)
      const password = passwordIn(answers)
      // Only the hash is stored, because deleted data can remain in a database file.
      const kept = password === undefined ? answers : withPasswordHash(answers, await hash(password))
      return await inTurn(async () => {
        const known = hosts.hostIds().map(id => hosts.hostName(id))
        checkNames(machines, hostName, [...known, ...list.hostNames(new Set(machines.map(({ mac }) => mac)))])
        const named = machines.map(each => ({ ...each, hostName: each.hostName ?? hostName ?? null }))
        return await list.assign(named, kept)
      })
    },
    async forget(hostId, mac) {
      requireHost(hosts, hostId)
      await (await listOf(hostId)).forget(mac)
    },
  }
}
