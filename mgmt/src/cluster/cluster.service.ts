import { isDeepStrictEqual } from 'node:util'
import { ApiError, notFound } from '../core/api/errors.ts'
import { blocker, type Obstacle } from '../core/api/obstacle.schema.ts'
import type { Core, Requestor, Service } from '../core/api/ports.ts'
import { pollUntil } from '../core/lib/retry.ts'
import { checkLoss } from '../core/loss/check-loss.ts'
import type { Loss } from '../core/loss/loss.schema.ts'
import type { Task } from '../core/tasks/task.schema.ts'
import { cpuBaselinesOf } from '../model/hardware/cluster-cpu.rules.ts'
import { isLastComputeHost, roleOf } from '../model/members/role.rules.ts'
import type { NeededPort } from '../storage/storage.port.ts'
import type { RescuePort } from '../vms/failover/failover.port.ts'
import type { ClusterPort, SuccessorPort } from './cluster.port.ts'
import type { Cluster } from './cluster.schema.ts'
import { clusterStore } from './cluster.store.ts'
import type { Gossip } from './gossip/gossip.ts'
import type { Levels } from './level/levels.ts'
import type { LocalActions } from './membership/local-actions.ts'
import { type Member, memberStore } from './membership/member.store.ts'
import { followMembers, type Members } from './membership/members.ts'
import type { Peers } from './peers/index.ts'
import type { PortLimit } from './port-limit.ts'
import type { LockOut } from './trust/lock-out.ts'

const TICK_MS = 2_000
/** While the voters change. */
const SOON_MS = 500
const POLL_MS = 20
/** Timeout for this host's own record at a start, which an incomplete copy lacks. */
const KNOWN_MS = 5_000
/** Maximum age of this host's own store for continuing standalone without a warning. */
const KEEP_EVERY_MS = 5_000
const CUT_OFF =
  'This host was a member of a cluster, but its membership file is damaged. It now runs standalone with its VMs. To add it again, ' +
  'remove it first on the page of another host.'
/** Timeout for transferring the vote of a leaving host. */
const HAND_OVER_MS = 60_000

export interface ClusterService extends Service, ClusterPort, SuccessorPort, Pick<LocalActions, 'slowCommits'> {
  rename(name: string): Promise<Cluster>
  /**
   * Removes this host from the cluster, with its VMs. Throws `not_found` for another one, and `illegal_state` while the
   * others need it.
   */
  leave(hostId: string, requestor: Requestor): Promise<Task>
  /** Why `leave` would be refused. Throws `not_found`. */
  previewLeave(hostId: string): Promise<{ obstacles: Obstacle[] }>
  /** Removes a permanently lost host with its records. Throws `not_found`, `invalid_request`, `illegal_state`. */
  declareGone(hostId: string, confirmName: string, requestor: Requestor, recoverVms?: boolean): Promise<Task>
  /** Recovers from a permanent loss of quorum. Throws `invalid_request`, `illegal_state`. */
  continueAlone(confirmName: string, requestor: Requestor): Promise<Task>
  isMember(hostId: string): boolean
  /** Connects to the other members, and accepts their connections, with the certificate of the current membership. */
  reconnect(): Promise<void>
}

export interface ClusterPorts {
  local: LocalActions
  levels: Pick<Levels, 'view' | 'notice' | 'reconcile' | 'isUpToDate' | 'onChange'>
  peers: Pick<Peers, 'start' | 'stop' | 'contactOf' | 'certificateOf'>
  gossip: Omit<Gossip, 'lookAt'>
  limit: PortLimit
  whyNeeded: NeededPort['whyNeeded']
  /** The time of the host's last boot. */
  sinceWhen(): string
  /** The protections that end when this host leaves. */
  lossesOfLeaving(): Loss[]
  planRescue: RescuePort['planRescue']
  lockOut?: LockOut
}

export function createClusterService(
  core: Core,
  { local, levels, peers, gossip, limit, whyNeeded, sinceWhen, lossesOfLeaving, planRescue, lockOut }: ClusterPorts,
): ClusterService {
  const { contactOf } = peers
  const workers = core.workers.group()
  const { signal } = workers
  const records = memberStore(core.store)
  const names = clusterStore(core.store)
  let members: Members | undefined

  const all = () => members?.all() ?? []
  const require = (hostId: string) => {
    const member = members?.get(hostId)
    if (member === undefined) throw notFound('member', hostId)
    return member
  }
  const confirm = (typed: string, name: string, what: string) => {
    if (typed.trim().toLowerCase() === name.toLowerCase()) return
    throw new ApiError('invalid_request', `Type the name of the ${what}, ${name}, to confirm.`)
  }

  const whyLastComputeHost = ({ id, name }: Member) => {
    const advice = 'First add another host, remove the witness, or change its role.'
    return isLastComputeHost(id, all()) ? `${name} is the only host of the cluster that runs VMs. ${advice}` : undefined
  }
  const refuseLastComputeHost = (member: Member) => {
    const reason = whyLastComputeHost(member)
    if (reason !== undefined) throw new ApiError('illegal_state', reason)
  }

  /** Publishes changes of this host to the others. */
  const describe = async () => {
    const found = await records.get(core.hostId)
    if (found === undefined) return
    const { id: _, ...record } = found.member
    const self = local.self()
    // Addresses are unknown in the first seconds of the service. Other hosts would drop their routes to this one.
    const next = { ...record, ...self, addresses: self.addresses.length > 0 ? self.addresses : record.addresses }
    if (!isDeepStrictEqual(next, record)) await records.put(core.hostId, next, found.revision)
  }
  /** The leader may be changing this host's record at the same time. */
  const setState = (state: Member['state']) => records.change(core.hostId, found => found && { ...found.value, state })
  let keepAt = 0
  /** Connects to the other members as soon as this host knows its own record; does nothing when it does already. */
  const connect = async (withinMs: number) => {
    const isKnown = () => members?.get(core.hostId) !== undefined
    await pollUntil(() => !local.isMember() || !members || isKnown(), { everyMs: POLL_MS, forMs: withinMs, signal })
    if (members !== undefined && local.isMember() && isKnown()) await peers.start(members)
  }
  /** A standalone host needs one run, which stops what an earlier membership has left. */
  let wasMember = true
  /** Resolves with the delay until the next one. */
  const tick = async (): Promise<number> => {
    wasMember = local.isMember()
    gossip.update(all())
    await limit.update(local.isMember() ? all() : undefined)
    if (!local.isMember()) return TICK_MS
    if (performance.now() > keepAt || local.isRemoved()) {
      await local.keepOwnRecords()
      keepAt = performance.now() + KEEP_EVERY_MS
    }
    const hasMore = await local.reconcileVoters(all(), {
      contactOf,
      unknownEndpoints: gossip.unknownEndpoints(),
    })
    await connect(0)
    if (local.writable() === true) await describe()
    return hasMore ? SOON_MS : TICK_MS
  }

  const start = (kind: string, title: string, target: { id: string; name: string }, { name: requestor }: Requestor) => {
    const targets = [{ kind: 'members' as const, ...target }]
    return (run: Parameters<Core['tasks']['start']>[1]) => core.tasks.start({ kind, title, targets, requestor }, run)
  }

  const alone = (): Cluster => {
    const { name, addresses, version, level, cpuLevel } = local.self()
    const member = { id: core.hostId, name, addresses, version, level, cpuLevel, voter: true, joinedAt: sinceWhen() }
    const members = [{ ...member, role: 'compute' as const, status: 'online' as const, since: null, certificate: null }]
    const notice = local.isCutOff() ? CUT_OFF : (levels.notice() ?? null)
    return { id: null, name, hostId: core.hostId, readOnlyReason: null, notice, level: levels.view(), members }
  }
  const get = async (): Promise<Cluster> => {
    const id = local.clusterId()
    if (id === undefined) return alone()
    const writable = local.writable()
    const cpuBaselines = cpuBaselinesOf(all())
    return {
      id,
      name: await names.name(),
      hostId: core.hostId,
      readOnlyReason: writable === true ? null : writable,
      notice: levels.notice() ?? null,
      level: levels.view(),
      ...(cpuBaselines.length > 0 && { cpuBaselines }),
      members: all().map(({ id, name, addresses, version, level, joinedAt, cpuLevel, state, ...member }) => {
        const { responds, since } = id === core.hostId ? { responds: true, since: null } : contactOf(id)
        const status = state === 'active' ? 'online' : state
        const voter = member.voter && !member.isSilent
        const certificate = peers.certificateOf(id) ?? null
        return {
          id,
          name,
          addresses,
          version,
          level,
          role: roleOf(member.isWitness),
          zone: member.zone,
          voter,
          ...(member.voter && !voter && { silentVoter: true }),
          joinedAt,
          cpuLevel,
          since,
          certificate,
          status: responds ? status : 'unreachable',
        }
      }),
    }
  }

  return {
    get,
    slowCommits: local.slowCommits,

    async start() {
      members = gossip.located(await followMembers(core.store, { signal, log: core.log }))
      await local.resume(all())
      // Apart from the cluster's worker, because its commits may wait for a quorum that the other one restores.
      const level = workers.add('feature-level', {
        title: 'Raising the feature level',
        maxRetryMs: TICK_MS,
        mayHang: true,
        when: () => !levels.isUpToDate(),
        run: ({ again }) => levels.reconcile().then(() => again(TICK_MS)),
      })
      const cluster = workers.add('cluster', {
        title: 'Updating the state of the cluster',
        retryMs: TICK_MS,
        maxRetryMs: TICK_MS,
        atOnce: true,
        when: () => wasMember || local.isMember(),
        async run({ again }) {
          level.wake()
          again(await tick())
        },
      })
      levels.onChange(level.wake)
      local.onChange(() => wasMember || cluster.wake())
    },

    async close() {
      await workers.close()
      await Promise.all([gossip.close(), peers.stop()])
      await local.close()
    },

    isSuperseded: async () => await local.isSuperseded(members?.all() ?? (await records.list())),

    takesPart: async () => local.writable() === true && (await local.votes(all())),

    isMember: hostId => local.isMember() && members?.get(hostId) !== undefined,

    async reconnect() {
      await peers.stop()
      // The records of the members are read again after the store was exchanged.
      await connect(KNOWN_MS)
    },

    async rename(name) {
      if (!local.isMember()) throw new ApiError('illegal_state', 'This host is not in a cluster yet.')
      await names.rename(name)
      return await get()
    },

    async previewLeave(hostId) {
      if (hostId !== core.hostId || !local.isMember()) throw notFound('member', hostId)
      const last = whyLastComputeHost(require(hostId))
      const storage = (all().length > 1 ? await whyNeeded() : []).map(reason => blocker('storage', reason))
      return { obstacles: [...(last === undefined ? [] : [blocker('last_compute_host', last)]), ...storage] }
    },

    async leave(hostId, requestor) {
      // Requests for other members are forwarded to them, so the host is unknown here.
      if (hostId !== core.hostId || !local.isMember()) throw notFound('member', hostId)
      const { name } = require(hostId)
      refuseLastComputeHost(require(hostId))
      const reasons = all().length > 1 ? await whyNeeded() : []
      if (reasons.length > 0)
        throw new ApiError('illegal_state', `${name} cannot leave the cluster. ${reasons.join(' ')}`)
      if (all().length > 1) checkLoss({ losses: lossesOfLeaving() })
      return await start(
        'cluster.leave',
        `Remove ${name} from the cluster`,
        { id: hostId, name },
        requestor,
      )(async task => {
        const before = all().length > 1 ? (await records.get(hostId))?.member : undefined
        if (before !== undefined) {
          await setState('leaving')
          if (before.voter) task.log('Transferring its vote to another host')
          const polling = { everyMs: SOON_MS, forMs: HAND_OVER_MS, signal: task.signal }
          if (!(await pollUntil(() => !require(hostId).voter, polling))) {
            await setState(before.state)
            throw new ApiError(
              'unavailable',
              'Its vote could not be transferred. Check that the other hosts are online.',
            )
          }
        }
        task.log('Transferring the records of its VMs, images and networks')
        await local.leave()
      })
    },

    async declareGone(hostId, confirmName, requestor, recoverVms = true) {
      const { name } = require(hostId)
      confirm(confirmName, name, 'host')
      if (hostId === core.hostId)
        throw new ApiError('illegal_state', 'This host is online. Remove it from the cluster normally.')
      if (contactOf(hostId).responds && require(hostId).state === 'active')
        throw new ApiError(
          'illegal_state',
          `${name} is online. Remove it from the cluster normally, so that it keeps its VMs.`,
        )
      refuseLastComputeHost(require(hostId))
      // A host that was joining or leaving runs its VMs as a standalone host if it returns.
      const rescue = await planRescue(hostId, recoverVms && require(hostId).state === 'active')
      checkLoss({ losses: rescue.losses })
      return await start(
        'cluster.gone',
        `Remove lost host ${name}`,
        { id: hostId, name },
        requestor,
      )(async task => {
        await rescue.run(task)
        const { lostVms, kept } = await local.removeHost(hostId, await lockOut?.noting(hostId, name))
        const keeper = members?.get(core.hostId)?.isWitness ? 'another host' : 'this host'
        if (kept.length > 0) task.log(`Kept in shared pools, and now assigned to ${keeper}: ${kept.join(', ')}`)
        if (lostVms.length > 0) task.log(`These VMs were on it: ${lostVms.join(', ')}`)
        await lockOut?.now(hostId, task)
      })
    },

    async continueAlone(confirmName, requestor) {
      const cluster = await get()
      confirm(confirmName, cluster.name, 'cluster')
      if (cluster.readOnlyReason === null)
        throw new ApiError(
          'illegal_state',
          'The cluster has quorum. This action is only available after quorum is lost.',
        )
      const target = { id: core.hostId, name: cluster.name }
      return await start(
        'cluster.continue',
        'Force quorum without the other hosts',
        target,
        requestor,
      )(async task => {
        task.log('Creating a new database from the copy on this host')
        await local.continueAlone()
      })
    },
  }
}
