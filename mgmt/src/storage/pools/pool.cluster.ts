import { isDeepStrictEqual } from 'node:util'
import { ApiError } from '../../core/api/errors.ts'
import { blocker } from '../../core/api/obstacle.schema.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { cachedByKey } from '../../core/lib/cached.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { checkLoss, isAccepted } from '../../core/loss/check-loss.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { refOf, refuseLocked, type StorageContext } from '../storage.context.ts'
import type { CopiesPort, NeededPort, PoolLossPort } from '../storage.port.ts'
import type { StoredPool } from '../storage.store.ts'
import { outageWarning, refuseCopies, survivesLossOf, whyIncomplete } from '../types/ceph/ceph.copies.rules.ts'
import type { CephCluster, CephDiskRemoval, CephHostRemoval, CephRepair } from '../types/ceph/cluster.schema.ts'
import { CephSource } from '../types/ceph/source.schema.ts'
import type { PoolTask, PoolType, PoolTypes } from '../types/pool.types.ts'
import { sourceOf } from '../types/source.rules.ts'
import type { PoolSource } from '../types/source.schema.ts'
import { chooseNetwork, refuseRunningVms, whileVmsAreOff, withNetwork } from './pool.network.ts'
import type { PoolPeers } from './pool.peers.ts'
import { CHANGING_NETWORK } from './pool-hold.kind.ts'

export interface PoolClusters extends CopiesPort, PoolLossPort {
  /** Throws `illegal_state` for a pool on an external cluster. */
  get(poolId: string): Promise<CephCluster>
  /**
   * Throws `invalid_request` unless this is an increase, and `illegal_state` for too few disks or an unhealthy pool.
   */
  raiseCopies(poolId: string, copies: number, requestor: Requestor): Promise<Task>
  /**
   * Null is the management network. Throws `invalid_request` for an unsuitable one, and `illegal_state` while the pool
   * lacks copies, or while VMs run on one that does not survive the restart of a host.
   */
  changeNetwork(poolId: string, network: string | null, requestor: Requestor): Promise<Task>
  /** Repairs damaged copies and monitors. Its task discards lost data only if the request accepts that. */
  repair(poolId: string, request: CephRepair, requestor: Requestor): Promise<Task>
  /** Drains a disk, then removes it. When cancelled, the disk returns to service. */
  removeDisk(poolId: string, request: CephDiskRemoval, requestor: Requestor): Promise<Task>
  /** The same for all disks of a host, which serves this request. */
  removeHost(poolId: string, hostId: string, requestor: Requestor): Promise<Task>
  /**
   * Removes an unreachable host. Throws `invalid_request` without its name as confirmation, and `illegal_state` when it
   * is online.
   */
  removeLostHost(poolId: string, request: CephHostRemoval, requestor: Requestor): Promise<Task>
  whyNeeded: NeededPort['whyNeeded']
}

const RECONNECT = { everyMs: 2_000, forMs: 60_000 }
/** A plan for a failover asks for each VM, and the layout of a pool seldom changes. */
const LAYOUT_MS = 30_000

type ClusterType = PoolType<PoolSource> & Required<Pick<PoolType<PoolSource>, 'cluster'>>
const isClusterType = (type: PoolType<PoolSource> | undefined): type is ClusterType => type?.cluster !== undefined

interface OpenCluster {
  name: string
  record: StoredPool
  source: PoolSource
  type: ClusterType
}

/** Only the task finds out whether data is lost, so the request tells it whether that is accepted, in either way. */
function withAcceptance<R extends CephRepair>({ record }: OpenCluster, request: R): R {
  if (!request.acceptLoss) return { ...request, acceptLoss: isAccepted('data') }
  const message = `Data of "${record.name}" that has no current copy would be lost.`
  checkLoss({ losses: [{ kind: 'data', resource: refOf('pools', record), message }], accepts: ['data'] })
  return request
}

/** Manages Ceph pools. */
export function createPoolClusters(context: StorageContext, types: PoolTypes, peers?: PoolPeers): PoolClusters {
  const { core, pools, records } = context
  const open = async (id: string): Promise<OpenCluster> => {
    const pool = await records.pools.require(id)
    const { source, type } = sourceOf(types, pool)
    if (source === undefined || !isClusterType(type))
      throw new ApiError('illegal_state', `"${pool.name}" is not a Ceph pool.`)
    if ('monitors' in source && source.monitors !== undefined)
      throw new ApiError(
        'illegal_state',
        `"${pool.name}" is on an external Ceph cluster. Manage it with the tools of that cluster.`,
      )
    if (pool.phase !== 'ready')
      throw new ApiError('illegal_state', `"${pool.name}" is being created or removed. Wait for that to finish.`)
    return { name: pool.name, record: pool, source, type }
  }
  /** Starts a task that changes the cluster. */
  const change = async (
    pool: OpenCluster,
    title: string,
    requestor: Requestor,
    run: (pool: OpenCluster, task: PoolTask) => Promise<PoolSource> | undefined,
    how = { kind: 'pool.remove-disk', cancellable: true },
  ): Promise<Task> => {
    const ref = refOf('pools', pool.record)
    refuseLocked(context, ref)
    const spec = { ...how, title, targets: [ref], requestor: requestor.name }
    return await core.tasks.start(spec, async task => {
      const left = await run(pool, task)
      const anywhere = { ofAnyHost: true }
      // Another host may have changed it in the meantime.
      if (left !== undefined && !isDeepStrictEqual(left, pool.source))
        await records.pools.update(
          ref.id,
          ({ config }) => ({ config: { ...config, source: left } }),
          undefined,
          anywhere,
        )
      layoutOf.forget(ref.id)
      await pools.refresh(ref.id)
      core.events.resource('pools', ref.id, 'updated')
    })
  }
  const usedHere = async () => (core.roles.isWitness(core.hostId) ? [] : await records.pools.list())
  /** Pools on managed Ceph clusters, as opposed to external ones. */
  const managed = async () =>
    (await records.pools.list()).flatMap(pool => {
      const { source, type } = sourceOf(types, pool)
      const isOwn = source !== undefined && !('monitors' in source && source.monitors !== undefined)
      return isOwn && type?.cluster !== undefined && pool.phase === 'ready' ? [{ pool, source, type }] : []
    })
  const layoutOf = cachedByKey(async id => {
    const { pool, source, type } = (await managed()).find(each => each.pool.id === id) ?? {}
    return pool && source && { name: pool.name, cluster: await type?.cluster?.(pool, source).catch(() => undefined) }
  }, LAYOUT_MS)

  return {
    async whyLostWith(poolId, hostIds) {
      const { name, cluster } = (await layoutOf(poolId)) ?? {}
      if (name === undefined || (cluster !== undefined && survivesLossOf(hostIds, cluster))) return undefined
      if (cluster === undefined) return `Its pool "${name}" is not responding.`
      return `Its pool "${name}" would not survive this failure. Keep three copies on at least three hosts.`
    },

    async get(id) {
      const { record, source, type } = await open(id)
      return await type.cluster(record, source)
    },

    async whyNeeded() {
      const reasons = (await usedHere()).map(async pool => {
        const { source, type } = sourceOf(types, pool)
        return (source && (await type?.whyNeeded?.(pool, source))) ?? []
      })
      return (await Promise.all(reasons)).flat()
    },

    async copies() {
      const found = (await managed()).map(async ({ pool, source, type }) => {
        // A witness matters only to a pool that it runs a monitor for.
        if (core.roles.isWitness(core.hostId) && !(await type.whyNeeded?.(pool, source))) return {}
        const problem = `The status of the pool "${pool.name}" is unknown: it is not responding.`
        const state = await type.cluster?.(pool, source).catch(() => null)
        if (state === undefined) return {}
        const reason = state === null ? problem : whyIncomplete(pool.name, state)
        return {
          obstacle: reason === undefined ? undefined : blocker('storage', reason, [refOf('pools', pool)]),
          warning: state && outageWarning(pool.name, state),
        }
      })
      const all = await Promise.all(found)
      return {
        obstacles: all.flatMap(({ obstacle }) => obstacle ?? []),
        warnings: all.flatMap(({ warning }) => warning ?? []),
      }
    },

    async setPlannedDowntime(isAbsent) {
      for (const { pool, type } of await managed()) await type.setPlannedDowntime?.(pool, isAbsent)
    },

    async raiseCopies(id, copies, requestor) {
      const pool = await open(id)
      const { name, type, record, source } = pool
      refuseCopies(name, await type.cluster(record, source), copies)
      const raise = () => type.raiseCopies?.(record, source, copies)
      const how = { kind: 'pool.increase-copies', cancellable: false }
      return await change(pool, `Keep ${copies} copies in ${name}`, requestor, raise, how)
    },

    async changeNetwork(id, wanted, requestor) {
      const pool = await open(id)
      const { name, type, record, source } = pool
      const state = await type.cluster(record, source)
      const hasWitness = state.hosts.some(({ hostId }) => hostId !== null && core.roles.isWitness(hostId))
      const network = await chooseNetwork(core, peers, wanted, hasWitness)
      const incomplete = whyIncomplete(name, state)
      if (incomplete !== undefined) throw new ApiError('illegal_state', incomplete)
      const goesOffline = state.tolerates !== 'host' && state.tolerates !== 'zone'
      if (goesOffline) await refuseRunningVms(context, peers, record)
      const moved = ({ config }: StoredPool) => ({
        config: { ...config, source: withNetwork(CephSource.parse(config.source), network) },
      })
      const save = async () => void (await records.pools.update(id, moved, undefined, { ofAnyHost: true }))
      const isOnline = async () => {
        await pools.refresh(id)
        return (await pools.get(id)).state.status === 'online'
      }
      const move = async (_: OpenCluster, task: PoolTask) => {
        const work = async () => {
          await type.changeNetwork?.(record, network, save, task)
          // A check that began while a monitor moved times out, and VMs cannot start until the next one.
          if (await pollUntil(isOnline, RECONNECT)) return
          const advice = 'Check that its hosts reach each other in the new network, or change the network back.'
          throw new ApiError('unavailable', `"${name}" has moved, but is not online again. ${advice}`)
        }
        await (goesOffline ? whileVmsAreOff(context, peers, record, work) : work())
        return source
      }
      const how = { kind: CHANGING_NETWORK, cancellable: true }
      return await change(pool, `Move ${name} to ${network ?? 'the management network'}`, requestor, move, how)
    },

    async repair(id, wanted, requestor) {
      const pool = await open(id)
      const request = withAcceptance(pool, wanted)
      const repair = ({ type, record, source }: OpenCluster, task: PoolTask) =>
        type.repair?.(record, request, task).then(() => source)
      return await change(pool, `Repair ${pool.name}`, requestor, repair, { kind: 'pool.repair', cancellable: true })
    },

    async removeDisk(id, wanted, requestor) {
      const pool = await open(id)
      const request = withAcceptance(pool, wanted)
      return await change(pool, `Remove a disk from ${pool.name}`, requestor, ({ type, record, source }, task) =>
        type.removeDisk?.(record, source, request, task),
      )
    },

    async removeHost(id, hostId, requestor) {
      const pool = await open(id)
      return await change(pool, `Remove a host from ${pool.name}`, requestor, ({ type, record, source }, task) =>
        type.removeHost?.(record, source, hostId, task),
      )
    },

    async removeLostHost(id, wanted, requestor) {
      const pool = await open(id)
      const request = withAcceptance(pool, wanted)
      await pool.type.checkLostHost?.(request)
      return await change(pool, `Remove a lost host from ${pool.name}`, requestor, ({ type, record, source }, task) =>
        type.removeLostHost?.(record, source, request, task),
      )
    },
  }
}
