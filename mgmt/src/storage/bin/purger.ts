import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { changedMeanwhile, transact } from '../../core/kinds/transaction.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { inScope } from '../../core/loss/check-loss.ts'
import { quotaRecordOf } from '../../core/quotas/quota.kind.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { Worker } from '../../core/workers/workers.ts'
import { refOf, type StorageContext } from '../storage.context.ts'
import { bytesAboveMargin, withoutBin } from '../storage.rules.ts'
import type { StoredVolume } from '../storage.store.ts'
import { type BinEntry, binKind } from './bin.kind.ts'
import type { BinPort } from './bin.port.ts'
import { beyondLimits, byProject, bytesIn, toFree } from './bin.rules.ts'

export type BinContext = Omit<StorageContext, 'bin'>

const CHECK_MS = 10_000
/** A pool is checked again before writers at this rate could reach its margin, but not more often than the limit. */
const WRITERS = { bytesPerMs: 2 * 1024 ** 2, minCheckMs: 500 }
/** An operation waits this long for the entries in its way. */
const PURGE_WAIT = { everyMs: 20, maxEveryMs: 1_000, forMs: 120_000 }
/** Until then, the space of a purged entry may not show: Ceph frees it late, and hosts cache that of shared pools. */
const UNSEEN_MS = { late: 60_000, elsewhere: 10_000 }

export interface Purger extends Pick<BinPort, 'isPortable' | 'purgeVolumes' | 'purge' | 'start'> {
  /** Purges entries until a pool has this much more space. False when it has none. */
  makeRoom(poolId: string, bytes: number): Promise<boolean>
  /** Purges all that has a volume in a pool. */
  purgePool(poolId: string, how: { waits: boolean }): Promise<void>
  wake(): void
}

/** Empties the recycle bin. Any host can mark an entry, which is final; its owner then deletes the files. */
export function createPurger(context: BinContext, eraseVolume: (record: StoredVolume) => Promise<void>): Purger {
  const { core, pools, records } = context
  const { volumes, bin: entries } = records
  const ready = () => [...entries.all()].filter(({ phase }) => phase === 'ready')
  const unseen = new Set<{ entry: BinEntry; at: number }>()
  const inTurn = inTurnsByKey()
  let upkeep: Worker | undefined

  const isPortable = async ({ config }: BinEntry) => {
    const used = await Promise.all(config.volumes.map(({ poolId }) => records.pools.get(poolId)))
    return used.every(pool => pool === undefined || pool.config.shared === true)
  }
  /** No host uses the volumes of an entry, so another one can stand in without fencing. */
  const mayPurge = async (entry: BinEntry) =>
    core.owns(entry) ||
    (!core.roles.isWitness(core.hostId) && !(await context.usage().responds(entry.hostId)) && (await isPortable(entry)))

  /** False when it has been restored or purged in the meantime. */
  const mark = async ({ id, revision, config }: BinEntry, purgeReason: string) => {
    try {
      const change = { phase: 'deleting', config: { ...config, purgeReason } } as const
      await inScope(undefined, () => entries.update(id, change, revision, { ofAnyHost: true }))
    } catch (error) {
      if (!(error instanceof ApiError && ['not_found', 'etag_mismatch'].includes(error.code))) throw error
      await entries.refresh(id)
      return entries.find(id)?.phase === 'deleting'
    }
    core.events.resource(binKind.name, id, 'updated')
    return true
  }

  /** Its first commit takes the entry over, and proves that this host has quorum. */
  const erase = async (entry: BinEntry, { log }: Pick<TaskContext, 'log'>) => {
    const { id, config } = entry
    const stored = await Promise.all(config.volumes.map(volume => volumes.get(volume.id)))
    const kept = stored.flatMap(volume => (volume?.config.binId === id ? volume : []))
    const own = () => ({ hostId: core.hostId })
    const steps = [
      entries.unchanged(id, entry.revision),
      entries.rewriting(id, () => ({ ...own(), phase: 'deleting' })),
      ...kept.map(volume => volumes.rewriting(volume.id, own)),
    ]
    if ((await transact(core.store, steps)) === undefined) throw changedMeanwhile()
    await entries.refresh(id)
    if (config.purgeReason !== undefined) log(config.purgeReason)
    for (const volume of kept) await eraseVolume(volume)
    for (const line of await context.usage().forgetDeleted(entry)) log(line)
    await entries.delete(id)
    core.events.resource(binKind.name, id, 'deleted')
    for (const poolId of Object.keys(config.usedBytes)) core.events.resource('pools', poolId, 'updated')
  }

  const startErasing = (entry: BinEntry, { name: requestor }: Requestor) => {
    const title = `Purge ${entry.name} from the recycle bin`
    const spec = { kind: 'deleted-item.purge', title, targets: [refOf(binKind.name, entry)], requestor }
    return core.tasks.start(spec, task => erase(entry, task))
  }

  const eraser = core.workers.addKeyed('bin-purges', {
    title: 'Purging the recycle bin',
    retryMs: CHECK_MS,
    maxRetryMs: 60 * CHECK_MS,
    mayHang: true,
    async run(id, { signal }) {
      const entry = await entries.get(id)
      if (entry?.phase !== 'deleting' || core.tasks.isLocked(id) || !(await mayPurge(entry))) return
      // A pool that is offline has an alert of its own, and each attempt is a task that users see.
      for (const { id: volumeId, poolId } of entry.config.volumes)
        if (volumes.find(volumeId) !== undefined && !(await pools.isOnline(poolId))) return
      const { error } = await core.tasks.wait((await startErasing(entry, { name: 'system' })).id, signal)
      if (error !== null) throw new Error(error.message)
    },
  })

  const purgeAll = async (chosen: readonly BinEntry[], reason: string, waits = true) => {
    const marked: string[] = []
    for (const entry of chosen) if (entry.phase === 'deleting' || (await mark(entry, reason))) marked.push(entry.id)
    for (const id of marked) eraser.wake(id)
    const areGone = () => marked.every(id => entries.find(id) === undefined)
    if (waits) await pollUntil(areGone, { ...PURGE_WAIT, signal: core.workers.signal })
  }

  /** What a pool is about to report as free, or will once the marked entries are erased. */
  const bytesComing = async (poolId: string) => {
    const isLate = pools.driverOf(poolId).freesLate
    const coming = [...unseen].flatMap(({ entry, at }) => {
      const ms = isLate ? UNSEEN_MS.late : core.owns(entry) ? 0 : UNSEEN_MS.elsewhere
      return performance.now() - at < ms ? entry : []
    })
    for (const entry of entries.all()) if (entry.phase === 'deleting') coming.push(entry)
    return bytesIn(coming, poolId)
  }
  const neededIn = async (poolId: string) => `The pool "${(await records.pools.require(poolId)).name}" needs its space`

  const watcher = core.workers.addKeyed('bin-space', {
    title: 'Giving the space of the recycle bin to pools that need it',
    mayHang: true,
    async run(poolId, { again }) {
      if (bytesIn(ready(), poolId) === 0 || !(await pools.isOnline(poolId))) return
      const space = withoutBin(await pools.driverOf(poolId).space())
      // Its guests need no more space, and requests make room for themselves.
      if (space.isThick) return
      const spare = bytesAboveMargin(space) + (await bytesComing(poolId))
      if (spare < 0) await purgeAll(toFree(ready(), poolId, -spare), await neededIn(poolId), false)
      again(Math.min(CHECK_MS, Math.max(WRITERS.minCheckMs, spare / WRITERS.bytesPerMs)))
    },
  })

  const purgeOld = async () => {
    const now = core.clock.trusted(context.now())
    const expired = ready().filter(({ config }) => Date.parse(config.expiresAt) <= now)
    for (const entry of expired) if (await mayPurge(entry)) await purgeAll([entry], 'It has expired', false)
    for (const [projectId, own] of byProject(ready())) {
      const quota = await openRecords(core.store, quotaRecordOf(projectId)).get(projectId)
      const beyond = beyondLimits(own, (quota?.value.storageGiB ?? Infinity) * 2 ** 30).filter(core.owns)
      await purgeAll(beyond, 'The recycle bin of its project is full', false)
    }
  }

  /** The return of a host to its cluster may bring such a volume back. Nobody could see it. */
  const eraseOrphans = async () => {
    for (const volume of [...volumes.all()].filter(core.owns)) {
      const { binId } = volume.config
      if (binId === undefined || (await entries.has(binId)) || !(await pools.isOnline(volume.config.poolId))) continue
      // A restore deletes the entry in the commit that changes the volume.
      if ((await transact(core.store, [volumes.unchanged(volume.id, volume.revision)])) !== undefined)
        await eraseVolume(volume)
    }
  }

  return {
    isPortable,
    wake: () => upkeep?.wake(),

    async purge(id, by) {
      const entry = await entries.require(id)
      if (!(await mayPurge(entry)))
        throw new ApiError('unavailable', `"${entry.name}" is in the storage of a host that is not responding.`)
      return await startErasing(entry, by)
    },

    async purgeVolumes(volumeIds, reason) {
      const ids = new Set(volumeIds.flatMap(id => volumes.find(id)?.config.binId ?? []))
      await purgeAll(
        [...ids].flatMap(id => entries.find(id) ?? []),
        reason,
      )
    },

    async purgePool(poolId, { waits }) {
      const inPool = [...entries.all()].filter(({ config }) => config.volumes.some(each => each.poolId === poolId))
      await purgeAll(inPool, 'Its pool is being removed', waits)
    },

    makeRoom: (poolId, bytes) =>
      inTurn(poolId, async () => {
        const marked = [...entries.all()].filter(each => each.phase === 'deleting' && bytesIn([each], poolId) > 0)
        const chosen = [...marked, ...toFree(ready(), poolId, bytes - bytesIn(marked, poolId))]
        if (chosen.length === 0) return false
        const driver = pools.driverOf(poolId)
        const free = async () => withoutBin(await driver.space()).availableBytes
        const before = await free()
        await purgeAll(chosen, await neededIn(poolId))
        const hasRisen = async () => (await free()) - before >= bytesIn(chosen, poolId) / 2
        if (driver.freesLate) await pollUntil(hasRisen, { everyMs: 1_000, forMs: UNSEEN_MS.late })
        return chosen.some(({ id }) => entries.find(id) === undefined)
      }),

    async start() {
      const { workers, log } = core
      upkeep = workers.add('recycle-bin', {
        title: 'Looking after the recycle bin',
        everyMs: CHECK_MS,
        pauseMs: WRITERS.minCheckMs,
        // Without quorum nothing is purged, and that has an alert of its own.
        alert: false,
        mayHang: true,
        when: () => unseen.size > 0 || !entries.all()[Symbol.iterator]().next().done,
        async run() {
          for (const each of unseen) if (performance.now() - each.at > UNSEEN_MS.late) unseen.delete(each)
          for (const poolId of pools.ids()) watcher.wake(poolId)
          for (const { id, phase } of entries.all()) if (phase === 'deleting') eraser.wake(id)
          await purgeOld()
        },
      })
      workers.add('bin-orphans', {
        title: 'Deleting volumes that have lost their item in the recycle bin',
        everyMs: 360 * CHECK_MS,
        alert: false,
        mayHang: true,
        run: eraseOrphans,
      })
      const marked = new Map<string, BinEntry>()
      const note = async (id: string) => {
        const [entry, before] = [await entries.get(id), marked.get(id)]
        if (entry?.phase === 'deleting') {
          marked.set(id, entry)
          eraser.wake(id)
        } else if (before !== undefined && marked.delete(id)) unseen.add({ entry: before, at: performance.now() })
        else upkeep?.wake()
      }
      const follow = (id: string) => void note(id).catch(err => log.warn({ err, id }, 'a deleted item cannot be read'))
      await entries.follow(follow, { signal: workers.signal, log })
    },
  }
}
