import { setTimeout as delay } from 'node:timers/promises'
import { ApiError, notFound } from '../../core/api/errors.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import type { Core, Requestor, Service } from '../../core/api/ports.ts'
import { changedMeanwhile } from '../../core/kinds/transaction.ts'
import { idFromName, newId } from '../../core/lib/id.ts'
import { askPeer, runOnPeer } from '../../core/tasks/run-on-peer.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { whenUnlocked } from '../../core/tasks/when-unlocked.ts'
import type { HostPort } from '../../host/overview/host.port.ts'
import { type ClusterIscsi, type ConnectTarget, DisconnectCheck, HostIscsi, type SharedTarget } from './iscsi.schema.ts'
import type { IscsiService } from './iscsi.service.ts'
import { followedStore, sharedStore } from './shared.store.ts'

export interface SharedTargets extends Service {
  /** The targets that all hosts are to be connected to, with the state on each. */
  get(): Promise<ClusterIscsi>
  /** Connects this host first, which verifies address and password, then all others, and later those that join. */
  connect(wanted: ConnectTarget, requestor: Requestor): Promise<{ id: string; task: Task }>
  /** Throws `not_found`. Its task fails with `in_use` before any host is disconnected if one uses a disk of the target. */
  disconnect(id: string, requestor: Requestor): Promise<Task>
}

interface Connected {
  hostId: string
  targetId: string
}

const POLL_MS = 500
const ATTEMPTS = 10

/** Throws the error of a task that failed. */
async function succeeded(core: Pick<Core, 'tasks'>, { id }: Task): Promise<void> {
  const { error } = await core.tasks.wait(id)
  if (error !== null) throw new ApiError('unavailable', error.message)
}

export function createSharedTargets(
  core: Pick<Core, 'store' | 'hostStore' | 'roles' | 'tasks' | 'workers' | 'log' | 'hostId'>,
  own: Pick<IscsiService, 'get' | 'connect' | 'disconnect' | 'whyInUse'>,
  hosts: HostPort,
  peers: () => MemberPort,
  { waitMs = 60_000 }: { waitMs?: number } = {},
): SharedTargets {
  const store = sharedStore(core.store)
  const followed = followedStore(core.hostStore)
  const workers = core.workers.group()
  const isHere = (hostId: string) => hosts.hostIds().includes(hostId)
  const hostIds = () => [...new Set([...hosts.hostIds(), ...peers().hostIds()])].filter(id => !core.roles.isWitness(id))
  const nameOf = (hostId: string) => (isHere(hostId) ? hosts.hostName(hostId) : peers().hostName(hostId))

  /** Undefined for a host that does not respond. */
  const ask = async (hostId: string): Promise<HostIscsi | undefined> => {
    if (isHere(hostId)) return await own.get(hostId)
    return await askPeer(peers(), hostId, { path: `/api/v1/hosts/${hostId}/iscsi` }).then(
      HostIscsi.parse,
      () => undefined,
    )
  }
  const stateOn = (host: HostIscsi | undefined, target: string) => {
    if (host === undefined) return { state: 'unknown' as const, problem: 'This host is not responding.' }
    const { state = 'disconnected', problem = null } = host.targets.find(each => each.target === target) ?? {}
    return { state, problem }
  }
  const get = async (): Promise<ClusterIscsi> => {
    const ids = hostIds()
    const [targets, seen] = await Promise.all([store.list(), Promise.all(ids.map(ask))])
    const found = ids.map((id, index) => ({ id, host: seen[index] }))
    return {
      hosts: found.map(({ id, host }) => ({ id, name: nameOf(id), initiatorName: host?.initiatorName ?? null })),
      targets: targets.map(({ id, config: { target, portals, user } }) => ({
        id,
        target,
        portals,
        user,
        hosts: found.map(({ id: hostId, host }) => ({ id: hostId, ...stateOn(host, target) })),
      })),
    }
  }

  /** For a host that has become a witness. It connects again if its role is changed back. */
  const withdraw = async (hostId: string, id: string, config: SharedTarget) => {
    if (!(await followed.isKnown(hostId, id, config))) return
    const current = (await own.get(hostId)).targets.find(({ target }) => target === config.target)
    if (current !== undefined) await succeeded(core, await own.disconnect(hostId, current.id, { name: 'system' }))
    await followed.forget(hostId, id)
  }
  /** Connects this host to the targets that it has not seen before. */
  const catchUp = async () => {
    for (const { id, config } of await store.list()) {
      for (const hostId of hosts.hostIds()) {
        if (core.roles.isWitness(hostId)) {
          await withdraw(hostId, id, config)
          continue
        }
        if (await followed.isKnown(hostId, id, config)) continue
        const chap = await store.loginOf(id, config)
        const { target, portals } = config
        const { task } = await own.connect(
          hostId,
          { target, portals, ...(chap && { chap }) },
          { name: 'system' },
          { keep: true },
        )
        await core.tasks.wait(task.id)
        await followed.note(hostId, id, config)
      }
    }
  }

  const stored = async (target: string) => (await store.list()).find(({ config }) => config.target === target)

  /** Stores a target that this host has just connected to, with the portals that other requests have added. */
  const share = async (id: string, { target, portals, chap }: ConnectTarget) => {
    for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
      const before = await stored(target)
      // Earlier versions choose a random id.
      if (before !== undefined && before.id !== id)
        throw new ApiError('name_taken', `Another task has just added ${target}. Try again to add portals to it.`)
      const config: SharedTarget = {
        target,
        portals: [...new Set([...(before?.config.portals ?? []), ...portals])],
        version: newId(),
        user: chap?.user ?? before?.config.user ?? null,
      }
      // Otherwise this host still has to connect to the portals of the other request.
      if (before === undefined || (await followed.isKnown(core.hostId, id, before.config)))
        await followed.note(core.hostId, id, config)
      if (await store.put(id, config, chap, before?.revision ?? 0)) return
    }
    throw changedMeanwhile()
  }

  /** Waits until the other hosts have connected, and logs what they report. */
  const awaitOthers = async (target: string, { signal, log, progress }: TaskContext) => {
    const waiting = new Set(hostIds())
    const all = waiting.size
    for (const end = performance.now() + waitMs; waiting.size > 0; await delay(POLL_MS, undefined, { signal })) {
      const isLate = performance.now() > end
      for (const hostId of [...waiting]) {
        const { state, problem } = stateOn(await ask(hostId), target)
        if (state !== 'connected' && state !== 'degraded' && !isLate) continue
        log(
          state === 'connected'
            ? `${nameOf(hostId)} is connected`
            : `${nameOf(hostId)}: ${problem ?? 'not connected yet, retrying'}`,
        )
        waiting.delete(hostId)
        progress(all - waiting.size, all)
      }
    }
  }

  const connectedHosts = async (target: string, log: TaskContext['log']): Promise<Connected[]> => {
    const found = hostIds().map(async hostId => {
      const host = await ask(hostId)
      if (host === undefined) log(`${nameOf(hostId)} is not responding and stays connected`)
      const current = host?.targets.find(each => each.target === target)
      return current === undefined ? [] : [{ hostId, targetId: current.id }]
    })
    return (await Promise.all(found)).flat()
  }
  const whyInUse = async ({ hostId, targetId }: Connected): Promise<string | undefined> => {
    if (isHere(hostId)) return await own.whyInUse(hostId, targetId)
    const path = `/api/v1/hosts/${hostId}/iscsi/targets/${targetId}/disconnect-check`
    return await askPeer(peers(), hostId, { path }).then(
      found => DisconnectCheck.parse(found).reason ?? undefined,
      error => {
        // That host does not have the target.
        if (error instanceof ApiError && error.code === 'not_found') return undefined
        throw error
      },
    )
  }
  /** Checks all hosts before disconnecting any, so that a refusal leaves them all connected. */
  const refuseUsed = async (connected: readonly Connected[]) => {
    const reasons = await Promise.all(
      connected.map(async each => {
        const reason = await whyInUse(each)
        return reason === undefined ? [] : [`${nameOf(each.hostId)}: ${reason}`]
      }),
    )
    if (reasons.flat().length > 0)
      throw new ApiError('in_use', `${reasons.flat().join(' ')} All hosts are still connected.`)
  }
  const disconnectHost = async ({ hostId, targetId }: Connected, requestor: Requestor, context: TaskContext) => {
    if (isHere(hostId)) return await succeeded(core, await own.disconnect(hostId, targetId, requestor))
    const path = `/api/v1/hosts/${hostId}/iscsi/targets/${targetId}`
    await runOnPeer(peers(), hostId, { method: 'DELETE', path }, context)
  }

  return {
    get,
    async start() {
      const { signal } = workers
      const { wake } = workers.add('iscsi-shared-targets', {
        title: 'Connecting to the iSCSI targets of all hosts',
        run: catchUp,
      })
      signal.addEventListener('abort', core.roles.onChange(wake))
      await store.follow(wake, { signal, log: core.log })
    },
    close: workers.close,

    async connect(wanted, requestor) {
      const { target } = wanted
      // Hosts that add the same target at once then write the same record.
      const id = (await stored(target))?.id ?? idFromName(`iscsi ${target}`)
      const spec = { kind: 'cluster.connect-iscsi', title: `Connect all hosts to ${target}`, requestor: requestor.name }
      const task = await core.tasks.start({ ...spec, targets: [], cancellable: true }, async context => {
        const first = await whenUnlocked(nameOf(core.hostId), context, () =>
          own.connect(core.hostId, wanted, requestor),
        )
        await succeeded(core, first.task)
        await share(id, wanted)
        await awaitOthers(target, context)
      })
      return { id, task }
    },

    async disconnect(id, requestor) {
      const found = (await store.list()).find(each => each.id === id)
      if (found === undefined) throw notFound('iSCSI target', id)
      const { target } = found.config
      const spec = { kind: 'cluster.disconnect-iscsi', title: `Disconnect all hosts from ${target}` }
      return await core.tasks.start({ ...spec, targets: [], requestor: requestor.name }, async context => {
        const connected = await connectedHosts(target, context.log)
        await refuseUsed(connected)
        for (const each of connected) {
          const name = nameOf(each.hostId)
          await whenUnlocked(name, context, () => disconnectHost(each, requestor, context))
          context.log(`${name} is disconnected`)
        }
        await store.delete(id)
      })
    },
  }
}
