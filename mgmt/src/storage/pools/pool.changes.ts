import { isDeepStrictEqual } from 'node:util'
import type { ResourceRef } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { refusedOnWitness } from '../../core/api/roles.ts'
import { requireUnused } from '../../core/kinds/references.ts'
import { changedMeanwhile } from '../../core/kinds/transaction.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import { refuseMismatch } from '../encryption/encryption.rules.ts'
import { formerPoolOf } from '../encryption/source.rules.ts'
import { refuseWithFencing } from '../fencing/fences.ts'
import { createPoolRecovery } from '../recovery/pool.recovery.ts'
import { refOf, refuseLocked, refuseUsed, type StorageContext } from '../storage.context.ts'
import { poolKind } from '../storage.kind.ts'
import type { PoolCreate, PoolUpdate } from '../storage.schema.ts'
import type { StoredPool } from '../storage.store.ts'
import { refuseDuplicateName } from '../types/ceph/ceph.rules.ts'
import { sidesOf } from '../types/ceph/monitors.rules.ts'
import { isInPlaceOf } from '../types/lvm-thin/lvm-thin.rules.ts'
import type { PoolTask, PoolType, PoolTypes } from '../types/pool.types.ts'
import { sourceOf } from '../types/source.rules.ts'
import { PoolSource } from '../types/source.schema.ts'
import { checkErasure } from './pool.erasure.ts'
import { createPoolGrowth } from './pool.grow.ts'
import { refuseMixing } from './pool.mixing.ts'
import { chooseNetwork, withNetwork } from './pool.network.ts'
import type { PoolPeers } from './pool.peers.ts'

export interface PoolChanges {
  /** Validates first: throws before anything is written if the pool cannot be created. */
  create(input: PoolCreate, requestor: Requestor): Promise<{ task: Task; poolId: string }>
  update(id: string, change: PoolUpdate, revision: number): Promise<StoredPool>
  /** Refuses a type of pool that cannot grow, and disks that are not blank. */
  addDisks: ReturnType<typeof createPoolGrowth>
  /** Recovers the volumes and images in a shared pool that have no record. */
  recover: ReturnType<typeof createPoolRecovery>
  /**
   * Refuses a pool that is not empty. `forget` removes a permanently offline pool with the records of its content,
   * unless VMs use that content or the pool is online on another host.
   */
  remove(id: string, revision: number, requestor: Requestor, options: PoolRemovalOptions): Promise<Task>
  /** Throws what `remove` would throw before its task. */
  checkRemoval(id: string, revision: number, options: PoolRemovalOptions): Promise<unknown>
  /** Undoes creations that were interrupted when the service ended, and completes removals. Failures are retried. */
  finishInterrupted(): Promise<void>
}

export interface PoolRemovalOptions {
  forget: boolean
  /** Another host of the cluster can access it. */
  isOnlineElsewhere?: boolean
}

const CHECK_MS = 60_000
const TASK_CHECK_MS = 1_000
/** The resources that a pool contains. */
const CONTENTS = ['volumes', 'images', 'uploads'] as const
/** For cleanups, which cannot be cancelled. */
const uncancellable: PoolTask = { signal: new AbortController().signal, progress: () => {}, log: () => {} }

const secretIn = ({ key, passphrase, unlockAutomatically }: PoolCreate) => ({
  secret: passphrase ?? key,
  unlockAutomatically,
})

/**
 * Verifies another address or key of the storage that a pool is on, and returns the source to store. Undefined when
 * neither is to be changed.
 */
async function changeAddress(
  types: PoolTypes,
  pool: StoredPool,
  { source, key }: Pick<PoolUpdate, 'source' | 'key'>,
): Promise<PoolSource | undefined> {
  if (source === undefined && key === undefined) return undefined
  const { source: current, type } = sourceOf(types, pool)
  const wanted = source ?? current
  if (current === undefined || wanted?.type !== current.type || type?.changeAddress === undefined)
    throw new ApiError('invalid_request', `"${pool.name}" has no address to change.`)
  const use = { signal: AbortSignal.timeout(CHECK_MS), secret: key }
  await type.changeAddress(pool, { current, wanted }, use)
  return wanted
}

/** Creates, changes and removes pools. */
export function createPoolChanges(context: StorageContext, types: PoolTypes, peers?: PoolPeers): PoolChanges {
  const { core, pools, records } = context
  const changed = (id: string, change: 'created' | 'updated' | 'deleted') => core.events.resource('pools', id, change)
  /** Shared pools are changed from any host. */
  const ofAnyHost = { ofAnyHost: true }

  const typeOf = (source: PoolSource): PoolType<PoolSource> => {
    const type = types[source.type]
    if (type === undefined) throw new ApiError('invalid_request', 'This host does not support this type of pool.')
    return type
  }

  const contentsOf = async (poolId: string): Promise<ResourceRef[]> => {
    const lists = CONTENTS.map(async kind => {
      const all: { id: string; name: string; config: { poolId: string } }[] = await records[kind].list()
      return all.filter(({ config }) => config.poolId === poolId).map(record => refOf(kind, record))
    })
    return (await Promise.all(lists)).flat()
  }
  const forgetContents = async (poolId: string) => {
    const existing = await contentsOf(poolId)
    for (const kind of CONTENTS) {
      for (const { id } of existing.filter(ref => ref.kind === kind)) {
        await records[kind].delete(id, undefined, ofAnyHost)
        core.events.resource(kind, id, 'deleted')
      }
    }
  }

  /** Deletes the storage of a pool, unless that is to be kept, then its record. */
  const destroy = async (pool: StoredPool, source: PoolSource, task: PoolTask) => {
    const type = typeOf(source)
    await pools.close(pool.id)
    await type.detach(pool, source)
    if (pool.config.keepsData) task.log('The data stored there was kept.')
    else await type.destroy(pool, source, task)
    await type.forget?.(pool, source)
    await forgetContents(pool.id)
    await records.pools.delete(pool.id, undefined, ofAnyHost)
    changed(pool.id, 'deleted')
  }

  const refuseTaken = async (source: PoolSource) => {
    const former = formerPoolOf(source)
    const all = await records.pools.list()
    const existing = all.find(
      ({ id, hostId, config }) =>
        // Every host may have a disk "vdb" and a volume group "pve" of its own.
        ((hostId === core.hostId || config.shared === true) && isDeepStrictEqual(config.source, source)) ||
        isInPlaceOf({ id }, PoolSource.safeParse(config.source).data, source) ||
        (former !== undefined && (id === former || formerPoolOf(PoolSource.safeParse(config.source).data) === former)),
    )
    if (existing !== undefined) throw new ApiError('in_use', `The pool "${existing.name}" already uses this storage.`)
    const named = all.map(({ name, config }) => ({ name, source: PoolSource.safeParse(config.source).data }))
    refuseDuplicateName(source, named)
  }

  /** Serialised, so that two requests cannot get the same disk. */
  const inTurn = inTurns()
  const withPresets = async (source: PoolSource): Promise<PoolSource> => {
    if (source.type !== 'ceph') return source
    if (source.disks === undefined) return withNetwork(source, null)
    const ids = [core.hostId, ...(source.otherHosts ?? []).map(({ hostId }) => hostId)]
    const sides = sidesOf(ids.map(host => ({ host, zone: core.roles.zoneOf(host), isIn: true })))
    return withNetwork(source, await chooseNetwork(core, peers, source.network, sides !== undefined))
  }
  const announce = (input: PoolCreate): Promise<StoredPool> => {
    const { name, description, source } = input
    refuseMismatch(source, input.passphrase, input.unlockAutomatically)
    const otherIds = source.type === 'ceph' ? (source.otherHosts ?? []).map(({ hostId }) => hostId) : []
    const witnessId = [core.hostId, ...otherIds].find(core.roles.isWitness)
    if (witnessId !== undefined) throw refusedOnWitness(peers?.hostName(witnessId))
    const type = typeOf(source)
    return inTurn(async () => {
      await refuseTaken(source)
      const others = (await pools.onDisks()).filter(({ isOwn }) => !isOwn)
      await type.check(source, { signal: AbortSignal.timeout(CHECK_MS), others, ...secretIn(input) })
      if (!input.allowMixedDisks && source.type === 'ceph')
        await refuseMixing(peers, [{ hostId: core.hostId, disks: source.disks ?? [] }, ...(source.otherHosts ?? [])])
      const config = {
        type: 'directory' as const,
        source,
        ...(type.shared && { shared: true }),
        ...(description !== '' && { description }),
      }
      return await records.pools.create({ name, config, phase: 'creating', hostId: core.hostId })
    })
  }

  const unfinished = core.workers.addKeyed('unfinished-pools', {
    title: 'Removing pools whose creation or removal was interrupted',
    mayHang: true,
    async run(id, { again }) {
      if (core.tasks.holder(id) !== undefined) return again(TASK_CHECK_MS)
      const pool = await records.pools.get(id)
      const source = PoolSource.safeParse(pool?.config.source).data
      if (pool === undefined || pool.phase === 'ready' || source === undefined) return
      core.log.warn({ pool: id, name: pool.name, phase: pool.phase }, 'removing an unfinished pool')
      await destroy(pool, source, uncancellable)
    },
  })

  const make = async (pool: StoredPool, source: PoolSource, task: PoolTask) => {
    const type = typeOf(source)
    try {
      await type.create(pool, source, task)
      await type.attach(pool, source, task)
      const made = type.sourceAfterCreation?.(source) ?? source
      await records.pools.update(pool.id, ({ config }) => ({ phase: 'ready', config: { ...config, source: made } }))
      await pools.refresh(pool.id)
      changed(pool.id, 'updated')
    } catch (error) {
      task.log('Rolling back')
      try {
        // The last commit may have taken effect although it failed: a pool that is being removed must not say `ready`.
        await records.pools.update(pool.id, { phase: 'creating' })
        await destroy(pool, source, uncancellable)
      } catch (cause) {
        core.log.warn({ err: cause, pool: pool.id }, 'an incomplete pool cannot be removed yet')
        unfinished.wake(pool.id)
      }
      throw error
    }
  }

  /** Volumes that are being copied to the pool. */
  const incomingVolumes = async (poolId: string): Promise<ResourceRef[]> =>
    (await records.volumes.list())
      .filter(({ config: { leftIn } }) => leftIn?.poolId === poolId && leftIn.file === undefined)
      .map(volume => refOf('volumes', volume))

  const refuseInUse = async ({ id, name }: StoredPool) => {
    const users = [...(await contentsOf(id)), ...(await incomingVolumes(id))].filter(ref => !context.bin.holds(ref.id))
    refuseUsed(name, users, 'Delete them first, or move the volumes to another pool.')
  }

  const assertCanForget = async ({ id, name }: StoredPool, { isOnlineElsewhere = false }: PoolRemovalOptions) => {
    if (isOnlineElsewhere)
      throw new ApiError(
        'illegal_state',
        `"${name}" is online on another host. Check the network connection of this host.`,
      )
    if ((await pools.get(id)).state.status === 'online')
      throw new ApiError('illegal_state', `"${name}" is online. Delete its contents, then remove it.`)
    const usage = context.usage()
    const users = (await contentsOf(id)).flatMap(({ kind, id: content }) =>
      kind === 'volumes'
        ? [...usage.usersOfVolume(content), ...usage.snapshotsOfVolume(content)]
        : usage.usersOfImage(content),
    )
    refuseUsed(name, users, 'Detach its disks from these VMs first, or delete the VMs.')
  }

  const checkRemoval = async (id: string, revision: number, options: PoolRemovalOptions) => {
    const existing = await records.pools.require(id)
    const source = PoolSource.safeParse(existing.config.source).data
    if (source === undefined)
      throw new ApiError(
        'illegal_state',
        `"${existing.name}" is on the system disk of its host, and cannot be removed.`,
      )
    refuseLocked(context, refOf('pools', existing))
    const { forget } = options
    await (forget ? assertCanForget(existing, options) : refuseInUse(existing))
    await requireUnused(core.store, poolKind, existing)
    await refuseWithFencing(core.store, existing)
    if (existing.revision !== revision) throw changedMeanwhile()
    const isOnline = !forget && (await pools.get(id)).state.status !== 'offline'
    const mayErase = isOnline ? await checkErasure(context, existing, source) : async () => false
    return { existing, source, mayErase }
  }

  return {
    async create(wanted, requestor) {
      const input = { ...wanted, source: await withPresets(wanted.source) }
      const pool = await announce(input)
      changed(pool.id, 'created')
      const title = `Create pool ${pool.name}`
      const spec = { kind: 'pool.create', title, targets: [refOf('pools', pool)], requestor: requestor.name }
      try {
        const task = await core.tasks.start({ ...spec, cancellable: true }, task =>
          make(pool, input.source, { ...task, ...secretIn(input) }),
        )
        // Creates records for content that is already there.
        void core.tasks
          .wait(task.id)
          .then(({ status }) => (status === 'succeeded' ? pools.usable(pool.id) : undefined))
          .catch(cause => core.log.error({ err: cause, pool: pool.id }, 'the new pool is not usable'))
        return { task, poolId: pool.id }
      } catch (error) {
        await records.pools.delete(pool.id)
        changed(pool.id, 'deleted')
        throw error
      }
    },

    async update(id, { name, description, maintenance, ...address }, revision) {
      const existing = await records.pools.require(id)
      refuseLocked(context, refOf('pools', existing))
      if (existing.revision !== revision) throw changedMeanwhile()
      const source = await changeAddress(types, existing, address)
      const config = {
        ...existing.config,
        ...(source !== undefined && { source }),
        ...(description !== undefined && { description }),
        ...(maintenance !== undefined && { maintenance }),
      }
      const record = await records.pools.update(id, { name, config }, revision, { ofAnyHost: config.shared === true })
      changed(id, 'updated')
      return record
    },

    checkRemoval,
    async remove(id, revision, requestor, options) {
      const { existing, source, mayErase } = await checkRemoval(id, revision, options)
      const { forget } = options
      const title = `Remove pool ${existing.name}`
      const spec = { kind: 'pool.remove', title, targets: [refOf('pools', existing)], requestor: requestor.name }
      return await core.tasks.start(spec, async task => {
        // Stored, because the next start may have to finish this, and the pool may be online again by then.
        const isAway = forget || (await pools.get(id)).state.status === 'offline'
        await context.bin.purgePool(id, { waits: !isAway })
        const keepsData = isAway || !(await mayErase())
        const begin = ({ config }: StoredPool) => ({ phase: 'deleting', config: { ...config, keepsData } }) as const
        const removing = await records.pools.update(id, begin, undefined, ofAnyHost)
        changed(id, 'updated')
        try {
          // A task may have started there between the check and the lock.
          if (!forget) await refuseInUse(removing)
          await destroy(removing, source, task)
        } catch (error) {
          const end = ({ config: { keepsData: _, ...config } }: StoredPool) => ({ phase: 'ready', config }) as const
          await records.pools.update(id, end, undefined, ofAnyHost)
          await pools.refresh(id)
          changed(id, 'updated')
          throw error
        }
      })
    },

    addDisks: createPoolGrowth(context, types, peers),
    recover: createPoolRecovery(context, types, peers),

    async finishInterrupted() {
      for (const { id, phase } of (await records.pools.list()).filter(core.owns))
        if (phase !== 'ready') await unfinished.run(id).catch(() => {})
    },
  }
}
