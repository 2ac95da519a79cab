import { nextTurn } from '../core/lib/in-slices.ts'
import { dueAround } from '../core/lib/schedule.rules.ts'
import { allSteps, oneByOne } from '../core/lib/together.ts'
import { runsVms } from '../model/members/role.rules.ts'
import { type BackupContext, BY_SCHEDULE } from './backup.context.ts'
import type { StoredJob, StoredTarget } from './backup.kind.ts'
import type { BootTestService } from './boot-tests/boot-test.service.ts'
import type { Catalog } from './catalog/catalog.ts'
import { dueMembers, latest } from './jobs/job.rules.ts'
import type { JobService } from './jobs/job.service.ts'
import type { MaintenanceService } from './targets/maintenance.service.ts'
import { nextStepIn } from './targets/passphrase.rules.ts'
import type { PassphraseService } from './targets/passphrase.service.ts'
import type { TargetService } from './targets/target.service.ts'

const TICK_MS = 30_000
const HOUR_MS = 3_600_000
const MEASURE_MS = { available: 3_600_000, unavailable: 300_000 }

interface Parts {
  jobs: JobService
  targets: TargetService
  maintenance: MaintenanceService
  passphrases: PassphraseService
  catalog: Catalog
  bootTests: BootTestService
}

/**
 * Starts what is due. Each host backs up its own VMs, and the first host that reaches a target maintains it. Should two
 * hosts both take themselves for the first, the lock of the repository keeps them apart.
 */
export function createScheduler(context: BackupContext, parts: Parts) {
  const { jobs, targets, maintenance, passphrases, catalog, bootTests } = parts
  const { core, store, ports, repositories } = context
  const measuredAt = new Map<string, number>()
  const targetIds = new Set<string>()
  /** The revisions of the jobs that an update has found without a settings report, which was their default. */
  const formerJobs = new Map<string, number>()
  const workers = core.workers.group()

  /** The due times that this host has acted on. A store that refuses writes must not cause a new run at each tick. */
  const turns = new Map<string, number>()
  const isNewTurn = (key: string, dueAt: number) => {
    const isNew = turns.get(key) !== dueAt
    turns.set(key, dueAt)
    return isNew
  }

  const startDueOn = async (target: StoredTarget, now: number) => {
    const { id, config, createdAt } = target
    const { maintainedAt, accessError, drive } = await store.statusOf(id)
    // What is due is made up when a USB drive is plugged in.
    if (drive === null) return void measuredAt.set(id, 0)
    const { last } = dueAround({ every: 'day', weekdays: [], ...config.maintenance }, now)
    if (!config.readOnly && latest([maintainedAt, createdAt], now) < last && isNewTurn(id, last)) {
      await maintenance.maintain(target, BY_SCHEDULE)
      return await store.removeOrphans()
    }
    const isChanging = !config.readOnly && nextStepIn(config, drive ?? config.repositoryId) !== undefined
    if (isChanging && isNewTurn(`${id} ${drive} passphrase`, Math.floor(now / HOUR_MS)))
      return void (await passphrases.resume(target, BY_SCHEDULE))
    const age = Math.abs(now - (measuredAt.get(id) ?? Date.parse(createdAt)))
    if (age < MEASURE_MS[accessError ? 'unavailable' : 'available']) return
    measuredAt.set(id, now)
    // The target reports a failure of these in its status. Listing finds the backups that have vanished.
    targets.measure(target).catch(() => {})
    if (!config.readOnly) catalog.of(target).catch(() => {})
  }

  const startDue = async () => {
    const cluster = await ports.cluster.get()
    // Without quorum nothing could be recorded as done, and the VMs may run elsewhere by now.
    if (cluster.readOnlyReason !== null || core.roles.isWitness(core.hostId)) return
    // The VMs are about to leave, and their next hosts find them due.
    if (ports.maintenance.stateOf(core.hostId) === 'entering') return
    await repositories.noticeDrives()
    const isIdle = ({ id }: { id: string }) => core.tasks.holder(id) === undefined
    // In this order: the inventory has to include what a run that has just ended has recorded.
    const idleJobs = (await store.jobs.list()).filter(isIdle)
    const inventory = await store.inventory()
    const startJob = async (job: StoredJob) => {
      // Each job looks at all VMs.
      await nextTurn()
      const now = Date.now()
      const { last } = dueAround(job.config.schedule, now)
      const due = dueMembers(job, inventory, now).map(({ vm }) => vm)
      // A VM that has left before its backup gets another turn if it returns.
      for (const vm of due) if (!core.owns(vm)) turns.delete(`${job.id} ${vm.id}`)
      const vms = due.filter(vm => core.owns(vm) && isNewTurn(`${job.id} ${vm.id}`, last))
      if (vms.length > 0) await jobs.start(job, vms, BY_SCHEDULE)
      // A change of a job skips the runs that it has missed.
      if (due.length === 0 && formerJobs.get(job.id) === job.revision) await jobs.includeSettings(job)
    }
    const able = cluster.members.filter(member => member.status === 'online' && runsVms(member))
    const [first = core.hostId] = able.map(({ id }) => id).sort()
    const maintain = async (target: StoredTarget) => {
      const hostId = (await repositories.hostOf(target.config.location)) ?? first
      if (core.owns({ hostId })) await startDueOn(target, Date.now())
    }
    await allSteps(
      () => oneByOne(idleJobs, startJob),
      async () => await oneByOne((await store.targets.list()).filter(isIdle), maintain),
    )
  }
  const { run: tick } = workers.add('backup-schedule', {
    title: 'Starting scheduled backups and the maintenance of backup targets',
    everyMs: TICK_MS,
    retryMs: TICK_MS,
    mayHang: true,
    when: () => targetIds.size > 0,
    run: startDue,
  })

  const noteTarget = (id: string, revision: number | undefined) => {
    repositories.unmountUnused()
    if (revision === undefined) {
      targetIds.delete(id)
      measuredAt.delete(id)
      catalog.forget(id)
      bootTests.forget(id).catch(error => core.log.warn({ err: error }, 'screenshots cannot be deleted'))
    } else targetIds.add(id)
  }

  const start = async () => {
    for (const { id, revision, config } of core.level.current() < 5 ? await store.jobs.list() : [])
      if (!config.includeSettings) formerJobs.set(id, revision)
    await store.targets.follow(noteTarget, { signal: workers.signal, log: core.log })
  }
  return { tick, start, stop: workers.close }
}
