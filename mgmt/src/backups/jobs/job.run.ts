import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { dueAround } from '../../core/lib/schedule.rules.ts'
import { formatSize } from '../../core/lib/size.ts'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import { unlessLocked } from '../../core/tasks/when-unlocked.ts'
import { type BackupContext, BY_SCHEDULE, messageOf } from '../backup.context.ts'
import type { Attempt, StoredJob } from '../backup.kind.ts'
import type { BootTestService } from '../boot-tests/boot-test.service.ts'
import type { BackupService } from '../catalog/backup.service.ts'
import type { Catalog } from '../catalog/catalog.ts'
import { failureOf } from '../engine/failure.rules.ts'
import type { SettingsService } from '../settings/settings.service.ts'
import type { TargetService } from '../targets/target.service.ts'
import { backingOff, MAX_WAIT_MS, onRepository } from '../waiting.ts'
import { type InventoryVm, isBootTestDue } from './job.rules.ts'
import { missingCopies } from './retention.rules.ts'
import { DEFAULT_RETRIES, pauseBefore } from './retry.rules.ts'
import type { Outcome } from './run-report.rules.ts'
import { sendRunReport } from './run-report.ts'

export interface RunParts {
  targets: TargetService
  catalog: Catalog
  backups: BackupService
  bootTests: BootTestService
  settings: SettingsService
}

/** A full or damaged target, a refusal and a cancellation need a user, and would only happen again. */
const mayPass = (error: unknown) => !(error instanceof ApiError) || ['unavailable', 'internal'].includes(error.code)

/** Backs up VMs of this host, one after another, each in a task of its own. One that fails does not stop the others. */
export async function runJob(
  context: BackupContext,
  { targets, catalog, backups, bootTests, settings }: RunParts,
  { job, vms, by }: { job: StoredJob; vms: readonly InventoryVm[]; by: Requestor },
  task: TaskContext,
): Promise<void> {
  const { core, ports, store, engine, repositories, retryMs } = context
  const { quiesce, bandwidthMiBps, copyBackupTargetId, schedule, retries = DEFAULT_RETRIES } = job.config
  const bytesPerSecond = bandwidthMiBps === null ? undefined : bandwidthMiBps * 1024 ** 2
  const target = await targets.require(job.config.backupTargetId)
  // A busy VM must not cost the others their next run.
  const nextRunAt = dueAround(schedule, Date.now()).next
  const waitUntil = Math.min(Date.now() + MAX_WAIT_MS, nextRunAt)
  const waiting = new Set(vms)
  /** The new backups of VMs that were running. */
  const bootable = new Map<InventoryVm, string>()
  const failures = new Map<InventoryVm, string>()
  /** The VMs that have failed, and get another turn. */
  const retrying = new Map<InventoryVm, string>()
  /** What happened to the others, for the report. */
  const outcomes = new Map<InventoryVm, Omit<Outcome, 'vmName'>>()

  const note = ({ id }: InventoryVm, result: Partial<Attempt>) =>
    store.noteAttempt(id, { id: job.id, doneAt: new Date().toISOString(), ...result })
  const fail = async (vm: InventoryVm, error: string) => {
    failures.set(vm, error)
    task.log(`${vm.name}: ${error}`)
    await note(vm, { error })
  }

  /** For a step that concerns all VMs. Those that have failed already keep their own reason. */
  const failOthers = async (message: string) => {
    task.signal.throwIfAborted()
    for (const vm of vms) if (!failures.has(vm)) await fail(vm, message)
  }

  /** Waits for a task that this one has started, and passes a cancellation on to it. */
  const follow = <T>(started: { task: { id: string }; result: Promise<T> }): Promise<T> => {
    const cancel = () => {
      try {
        if (task.signal.reason === CANCELLED) core.tasks.cancel(started.task.id)
      } catch {
        // It has just ended.
      }
    }
    cancel()
    task.signal.addEventListener('abort', cancel)
    return started.result.finally(() => task.signal.removeEventListener('abort', cancel))
  }

  /** Only the schedule follows a VM to its new host. In any other run, the VM has missed its backup. */
  const leaveToNewHost = async (vm: InventoryVm, hostId: string) => {
    const migrated = `migrated to ${ports.peers.hostName(hostId)} before its turn`
    if (by !== BY_SCHEDULE) return await fail(vm, `It was ${migrated}. Run the job again.`)
    const detail = `${migrated}, and is backed up there`
    outcomes.set(vm, { status: 'skipped', detail })
    task.log(`${vm.name} was ${detail}`)
  }

  const backUp = async (vm: InventoryVm) => {
    const current = await store.vms.get(vm.id)
    if (current?.phase !== 'ready') return task.log(`${vm.name} was deleted`)
    if (!core.owns(current)) return await leaveToNewHost(vm, current.hostId)
    // The evacuation would only cancel the backup.
    if (ports.maintenance.stateOf(current.hostId) === 'entering')
      throw new ApiError('locked', 'Its host is entering maintenance mode.')
    const excludedDiskIds = job.config.excludedDisks?.filter(({ vmId }) => vmId === vm.id).map(({ id }) => id)
    const request = { labels: { job: job.id }, excludedDiskIds, quiesce, bytesPerSecond }
    const { id, addedBytes, labels } = await follow(await backups.take(vm.id, target, request, by))
    if (labels.consistency !== 'offline') bootable.set(vm, id)
    const excluded = labels.excludedDisks ? ` without ${labels.excludedDisks} of its disks` : ''
    const detail = `backed up${excluded}, ${formatSize(addedBytes)} added`
    outcomes.set(vm, { status: 'succeeded', detail })
    task.log(`${vm.name}: ${detail}`)
    await note(vm, { succeededAt: new Date().toISOString(), error: null })
  }

  /** The former passphrase may be revoked in the moment before a backup locks the repository. */
  const isOutdatedPassphrase = async (error: unknown) =>
    failureOf(error) === 'wrong_passphrase' &&
    (await store.targets.get(target.id))?.config.passphrase !== target.config.passphrase

  /** Gives each waiting VM a turn. Those that are busy keep waiting. */
  const round = async (mayRetry: boolean) => {
    for (const vm of waiting) {
      task.signal.throwIfAborted()
      try {
        const done = backUp(vm).then(() => true)
        // The other VMs go first. The lock may be that of a backup tool in libvirt, so the next round asks again.
        if (!(await (Date.now() < waitUntil ? unlessLocked(done) : done))) continue
      } catch (error) {
        task.signal.throwIfAborted()
        if (Date.now() < waitUntil && failureOf(error) === 'busy') return
        const message = messageOf(context, error)
        if (mayRetry && (mayPass(error) || (await isOutdatedPassphrase(error)))) {
          retrying.set(vm, message)
          task.log(`${vm.name} will be tried again. ${message}`)
        } else await fail(vm, message)
      }
      waiting.delete(vm)
      task.progress(vms.length - waiting.size - retrying.size, vms.length)
    }
  }

  const backUpWaiting = async (mayRetry: boolean) => {
    let isFirst = true
    const areDone = async () => {
      await round(mayRetry)
      if (isFirst && waiting.size > 0)
        task.log(`Waiting for other tasks to finish: ${[...waiting].map(vm => vm.name).join(', ')}`)
      isFirst = false
      return waiting.size === 0
    }
    await pollUntil(areDone, backingOff(retryMs, task))
  }

  const backUpAll = async () => {
    await backUpWaiting(retries > 0)
    for (let retry = 0; retrying.size > 0; retry++) {
      const pauseMs = pauseBefore(retry, retryMs)
      // The next run would only be delayed by it.
      if (Date.now() + pauseMs > nextRunAt) break
      await delay(pauseMs, undefined, { signal: task.signal }).catch(() => task.signal.throwIfAborted())
      task.log(`Retry ${retry + 1} of ${retries}`)
      for (const vm of retrying.keys()) waiting.add(vm)
      retrying.clear()
      await backUpWaiting(retry + 1 < retries)
    }
    for (const [vm, message] of retrying) await fail(vm, message)
  }

  const report = async () => {
    const outcomeOf = (vm: InventoryVm): Omit<Outcome, 'vmName'> => {
      const detail = failures.get(vm)
      if (detail !== undefined) return { status: 'failed', detail }
      return outcomes.get(vm) ?? { status: 'skipped', detail: 'deleted' }
    }
    const all = vms.map(vm => ({ vmName: vm.name, ...outcomeOf(vm) }))
    const [undelivered] = await sendRunReport(context, job, all, task)
    if (undelivered === undefined) return
    task.log(undelivered)
    await failOthers(`The backup was stored. ${undelivered}`)
  }

  /** Includes what earlier runs could not copy. */
  const copyTo = async (secondId: string) => {
    const second = await targets.require(secondId)
    try {
      const lists = { originals: await catalog.of(target), copies: await catalog.of(second) }
      const backupIds = missingCopies(job, lists, new Set(vms.map(({ id }) => id)), Date.now()).map(({ id }) => id)
      if (backupIds.length === 0) return
      task.log(`Copying ${backupIds.length} ${backupIds.length === 1 ? 'backup' : 'backups'} to ${second.name}`)
      await onRepository(context, target, task, async from => {
        await engine.copy(from, { to: await repositories.open(second.config), backupIds, bytesPerSecond }, task)
      }).finally(() => catalog.changed(second))
      // Listing enters the copies in the ledger.
      await catalog.of(second)
      await targets.measure(second, task.signal)
    } catch (error) {
      await failOthers(`The backup was not copied to "${second.name}". ${messageOf(context, error)}`)
    }
  }

  const saveSettings = async () => {
    try {
      await settings.save(target, task)
      if (copyBackupTargetId !== null) await settings.save(await targets.require(copyBackupTargetId), task)
    } catch (error) {
      await failOthers(`The backup was stored, but the settings report was not. ${messageOf(context, error)}`)
    }
  }

  const testBoots = async () => {
    if (job.config.bootTestDays === null) return
    // The test of another installation's backup says nothing about the VM that is here.
    const listed = await catalog.of(target).catch(() => [])
    const others = new Set(listed.filter(({ lineage }) => lineage === 'other').map(({ id }) => id))
    const earlier = (await store.bootTests()).filter(each => each.targetId === target.id && !others.has(each.backupId))
    for (const [vm, backupId] of bootable) {
      task.signal.throwIfAborted()
      if (!isBootTestDue(job, earlier.find(({ vmId }) => vmId === vm.id)?.result, Date.now())) continue
      try {
        const { status, message } = await follow(
          await bootTests.start({ targetId: target.id, backupId }, vm.id, {}, by),
        )
        if (status === 'failed') throw new ApiError('verification_failed', message)
        task.log(`${vm.name}: boot test ${status}`)
      } catch (error) {
        task.signal.throwIfAborted()
        await fail(vm, `The backup was stored, but its boot test failed. ${messageOf(context, error)}`)
      }
    }
  }

  try {
    task.progress(0, vms.length)
    await backUpAll()
  } finally {
    // A cancelled run stays cancelled, whereas one that a restart has interrupted continues.
    if (task.signal.reason === CANCELLED) {
      for (const vm of waiting) await note(vm, {})
      for (const [vm, error] of retrying) await note(vm, { error })
    }
  }
  if (failures.size < vms.length) await targets.measure(target, task.signal)
  // The target may be the cause, and slow to say so.
  else if (failures.size > 0) targets.measure(target).catch(() => {})
  if (copyBackupTargetId !== null) await copyTo(copyBackupTargetId)
  if (job.config.includeSettings && failures.size < vms.length) await saveSettings()
  await testBoots()
  await report()
  const [first] = failures
  if (first !== undefined)
    throw new ApiError('unavailable', `${failures.size} of ${vms.length} VMs failed. ${first[0].name}: ${first[1]}`)
}
