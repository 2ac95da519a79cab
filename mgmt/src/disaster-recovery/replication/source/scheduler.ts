import { ApiError, notFound } from '../../../core/api/errors.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openKind } from '../../../core/kinds/kind-store.ts'
import { createLanes, type Lanes } from '../../../core/lib/lanes.ts'
import { repeatEvery } from '../../../core/lib/repeat.ts'
import { retry } from '../../../core/lib/retry.ts'
import { YIELDED } from '../../../core/tasks/locks.ts'
import type { RunContext } from '../../../core/workers/workers.ts'
import { vmKind } from '../../../model/vms/vm.kind.ts'
import { GET_POSITION } from '../protocol.rules.ts'
import { explain, type ReplicationContext } from '../replication.context.ts'
import { replicationKind, type StoredReplication } from '../replication.kind.ts'
import type { CycleWatcher } from '../replication.port.ts'
import type { ReplicationActivity } from '../replication.schema.ts'
import { ATTACH_MS, attach } from './attach.ts'
import { CHECKPOINT_ID, type Cycle, type CycleCache, runCycle } from './cycle.ts'
import { replicationInBin } from './deleted-vm.ts'

/** For each site. More would only slow down each other, and the guests. */
const COMPARISONS = 2
/** A shorter cycle stores no activity. */
const REPORT_MS = 3_000
const RESUME_MS = 1_000
const RETRY_MS = 15_000
/** How often the other hosts look whether the VM has come to them. */
const ELSEWHERE_MS = 10_000
/** Each pause is shortened by up to this part, so that cycles that began together drift apart. */
const JITTER = 0.1
const OPERATION = 'it is being replicated'
/** The target may still commit an interrupted cycle after it has told the next one its position. */
const AFTER_LATE_COMMIT = {
  attempts: 2,
  everyMs: 0,
  when: (error: unknown) => error instanceof ApiError && error.code === 'offset_mismatch',
}

/** What this host knows of a replication whose VM it has. */
interface Local {
  vmId: string
  cache: CycleCache
  /** Ends the scheduled cycle that is running. */
  interrupt?: () => void
  requests: number
}

export type Scheduler = ReturnType<typeof createScheduler>

/** Runs the cycles of the replications whose VMs are on this host. */
export function createScheduler(context: ReplicationContext) {
  const { core, progress, ports } = context
  const store = openKind(core, replicationKind)
  const workers = core.workers.group()
  const locals = new Map<string, Local>()
  const lanesBySite = new Map<string | null, Lanes>()

  const localOf = ({ id, config: { vmId } }: StoredReplication): Local => {
    const local = locals.get(id) ?? { vmId, cache: {}, requests: 0 }
    locals.set(id, local)
    return local
  }
  const lockedIds = (vmId: string) => [vmId, ...context.vms.require(vmId).config.disks.map(({ volumeId }) => volumeId)]

  const lockAndRun = async (
    replication: StoredReplication,
    how: Pick<Cycle, 'signal' | 'isRequested' | 'compares' | 'report'>,
  ) => {
    const { vmId, siteId } = replication.config
    const lanes = lanesBySite.get(siteId) ?? createLanes(COMPARISONS)
    lanesBySite.set(siteId, lanes)
    await context.vms.whenRecovered()
    const { hostId: targetHostId } = await attach(context, replication, how.signal)
    const task = core.tasks.holder(vmId)
    how.report(task ? `Waiting for the task "${task.title}".` : 'Waiting for another operation on the VM.')
    return await core.tasks.whileIdle(lockedIds(vmId), OPERATION, how.signal, async signal => {
      const vm = context.vms.own(vmId)
      if (vm?.phase !== 'ready') throw YIELDED
      how.report('Waiting for the target.')
      const began = performance.now()
      const cycle = { ...how, replication, vm, targetHostId, signal, lanes, cache: localOf(replication).cache }
      const outcome = await retry(() => runCycle(context, cycle), { ...AFTER_LATE_COMMIT, signal }).catch(error => {
        throw signal.aborted ? signal.reason : error
      })
      return { ...outcome, seconds: Math.round(performance.now() - began) / 1000 }
    })
  }

  /** Runs one cycle, and stores how it goes. */
  const attempt = async (
    replication: StoredReplication,
    watcher: CycleWatcher,
    isRequested: boolean,
    compares = false,
  ) => {
    const { id } = replication
    let activity: ReplicationActivity | null = null
    const report: Cycle['report'] = (message, bytes) => {
      activity = { message, percent: bytes?.total ? Math.floor((100 * bytes.done) / bytes.total) : null }
      if (bytes) watcher.progress?.(bytes.done, bytes.total, 'bytes')
    }
    // Once data flows again, the last error is over.
    const reporter = repeatEvery(REPORT_MS, () =>
      progress.change(id, { activity, ...(activity?.percent && { error: null }) }),
    )
    try {
      const lastCycle = await lockAndRun(replication, {
        signal: watcher.signal,
        isRequested,
        compares,
        report,
      }).finally(reporter.stop)
      const comparison = lastCycle.reason !== null && { lastComparison: lastCycle }
      await progress.change(id, { replicaTime: lastCycle.at, lastCycle, ...comparison, error: null, activity: null })
    } catch (error) {
      const failure = error !== YIELDED && !watcher.signal.aborted && { error: explain(context, error) }
      const isLost = error instanceof ApiError && error.details?.standby === 'gone'
      if (!workers.signal.aborted)
        await progress.change(id, { ...failure, ...(isLost && { replicaTime: null }), activity: null })
      throw error
    }
  }

  const stopTracking = async (id: string, signal: AbortSignal) => {
    const vmId = locals.get(id)?.vmId
    locals.delete(id)
    await progress.forget(id)
    if (vmId === undefined || context.vms.own(vmId) === undefined) return
    await core.tasks.whileIdle(lockedIds(vmId), OPERATION, signal, async () => {
      const vm = context.vms.own(vmId)
      const { checkpoints, prune, disksOf } = context.vms.captures
      if (vm === undefined || !(await checkpoints.of(vmId)).some(({ backupId }) => backupId === id)) return
      await checkpoints.remove(vmId, CHECKPOINT_ID)
      await prune(vm, await disksOf(vm))
    })
  }

  /** Keeps the target from raising an alert for a pause. */
  const announcePause = async (replication: StoredReplication, signal: AbortSignal) => {
    const { id, config } = replication
    const { hostId } = await attach(context, replication, signal)
    await ports.sites.call(config.siteId, GET_POSITION, { id, maxLagSeconds: null }, { hostId, signal })
  }

  const run = async (id: string, { signal, again }: RunContext) => {
    const replication = await store.get(id)
    if (replication === undefined) return await stopTracking(id, signal)
    const { vmId, enabled, intervalSeconds, quiesce } = replication.config
    // The standby of a deleted VM stays: it may be the only copy.
    if (!(await readKind(core.store, vmKind).has(vmId))) return await store.delete(id)
    if (context.vms.own(vmId) === undefined) {
      locals.delete(id)
      return again(ELSEWHERE_MS)
    }
    // The request that creates it is still choosing a host for the standby, and this one might choose another.
    const isNew = Math.abs(Date.now() - Date.parse(replication.createdAt)) < ATTACH_MS
    if (isNew && (await progress.get(id)).standby === null) return again(RESUME_MS)
    const local = localOf(replication)
    if (!enabled) return await announcePause(replication, signal).catch(() => again(RETRY_MS))
    const intervalMs = intervalSeconds * 1000
    if (local.requests > 0) return again(Math.min(intervalMs, RETRY_MS))
    const interruption = new AbortController()
    local.interrupt = () => interruption.abort(YIELDED)
    const began = performance.now()
    try {
      await attempt(replication, { signal: AbortSignal.any([signal, interruption.signal]) }, false)
      again(Math.max(RESUME_MS, intervalMs * (1 - JITTER * Math.random()) - (performance.now() - began)))
    } catch (error) {
      // A comparison that keeps ending in a full target must not read the disks all the time.
      const restMs = error instanceof ApiError && error.code === 'no_space' ? performance.now() - began : 0
      // A guest is frozen no more often than its user has chosen.
      const retryMs = quiesce ? intervalMs : Math.min(intervalMs, RETRY_MS)
      again(error === YIELDED ? RESUME_MS : Math.max(restMs, retryMs))
    }
  }
  const worker = workers.addKeyed('replications', { title: 'Replicating VMs', mayHang: true, run })

  context.vms.keepInBin('replication', replicationInBin(core))
  context.vms.onDeletion(async vmId => {
    for (const { id, config } of await store.list()) if (config.vmId === vmId) await store.delete(id)
  })

  return {
    async cycleNow(id: string, watcher: CycleWatcher, { compares = false } = {}): Promise<void> {
      const local = localOf(await store.require(id))
      const once = async (isComparison: boolean) => {
        if (context.vms.own(local.vmId) === undefined) throw notFound('virtual machine on this host', local.vmId)
        await attempt(await store.require(id), watcher, true, isComparison)
      }
      local.requests += 1
      local.interrupt?.()
      try {
        const resuming = { everyMs: RESUME_MS, signal: watcher.signal, when: (error: unknown) => error === YIELDED }
        if (compares) await retry(() => once(true), resuming)
        await retry(() => once(false), resuming)
      } finally {
        local.requests -= 1
      }
    },

    async start(): Promise<void> {
      context.vms.follow(vmId => {
        if (context.vms.isOff(vmId)) return
        for (const local of locals.values()) if (local.vmId === vmId) local.cache.offAs = undefined
      })
      const changed = (id: string) => {
        locals.get(id)?.interrupt?.()
        worker.wake(id)
      }
      await store.follow(changed, { signal: workers.signal, log: core.log })
    },
    close: workers.close,
  }
}
