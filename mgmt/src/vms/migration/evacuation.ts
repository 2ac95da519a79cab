import { setMaxListeners } from 'node:events'
import type { Batch as Placements } from '../../cluster/placement/placement.port.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { nextTurn } from '../../core/lib/in-slices.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import { whenUnlocked } from '../../core/tasks/when-unlocked.ts'
import { inStartOrder } from '../power/vm.autostart.ts'
import { rebootJournal } from '../power/vm.reboot.ts'
import { waitingVms } from '../power/vm.waiting.ts'
import type { VmContext } from '../vm.context.ts'
import type { GuestPort } from '../vm.port.ts'
import type { StoredVm } from '../vm.store.ts'
import type { VmMigrate, VmMoveOptions } from './migration.schema.ts'
import { bytesOf, copyTarget, previewOfAll } from './preview.ts'
import type { Source } from './source.ts'

export type Evacuation = Pick<GuestPort, 'moveAway' | 'moveRunning' | 'preview'>

/** A target host may become unsuitable while a migration is queued; another one is selected then. */
const ATTEMPTS = 3
const BUSY_POLL_MS = 250

interface Batch {
  hostId: string
  requestor: Requestor
  task: Pick<TaskContext, 'signal' | 'log'>
  /** How to migrate a VM as it is now; undefined to leave it. */
  requestFor(vm: StoredVm): (Partial<VmMigrate> & { copyDisks: boolean }) | undefined
  /** The line for the log. */
  migrated(vm: StoredVm, hostName: string): string
  onDone(): void
}

const counter = ({ progress }: Pick<TaskContext, 'progress'>, total: number) => {
  let done = 0
  return () => progress(++done, total)
}

/** Evacuates a host for maintenance mode, and previews the result. */
export function createEvacuation(
  context: Pick<VmContext, 'core' | 'records' | 'powerOf'>,
  {
    migrate,
    optionsOf,
  }: Pick<Source, 'migrate'> & { optionsOf(vm: StoredVm, batch?: Placements): Promise<VmMoveOptions> },
): Evacuation {
  const { core, records, powerOf } = context
  const vmsOn = (hostId: string) =>
    inStartOrder([...records.all()].filter(vm => vm.hostId === hostId && vm.phase === 'ready'))

  /** Bytes that unfinished migrations copy into each pool. */
  const filled = new Map<string, number>()
  const fill = (poolId: string, bytes: number) => filled.set(poolId, (filled.get(poolId) ?? 0) + bytes)

  const cancel = (taskId: string) => {
    try {
      core.tasks.cancel(taskId)
    } catch {
      // The task has just ended.
    }
  }

  /** Migrates a VM and waits for that. */
  const move = async (
    vm: StoredVm,
    { copyDisks, ...wanted }: NonNullable<ReturnType<Batch['requestFor']>>,
    { requestor, task: { signal, log } }: Batch,
    onQueued: () => void,
  ) => {
    const options = copyDisks ? await optionsOf(vm) : undefined
    const target = options && copyTarget(options, filled)
    const to = target && { hostId: target.host.id, poolId: target.pool.id }
    // One of its volumes may be locked, too.
    const { task, hostName, hasBegun } = await whenUnlocked(`"${vm.name}"`, { signal, log }, () =>
      migrate(vm, { ...wanted, ...to }, requestor, { isEvacuation: true }),
    )
    const bytes = options === undefined ? 0 : bytesOf(options)
    if (to !== undefined) fill(to.poolId, bytes)
    onQueued()
    const cancelled = () => void (signal.reason === CANCELLED && cancel(task.id))
    if (signal.aborted) cancelled()
    signal.addEventListener('abort', cancelled)
    const { status, error } = await core.tasks.wait(task.id)
    signal.removeEventListener('abort', cancelled)
    if (to !== undefined) fill(to.poolId, -bytes)
    const failure = status === 'succeeded' ? undefined : (error?.message ?? 'its migration was cancelled')
    return { hostName, failure, mayRetry: status === 'failed' && !hasBegun() }
  }

  /** What keeps a VM from migrating for now. A hold on a VM that is off may last until a user acts, so it does not count. */
  const whyBusy = async (id: string, hostId: string): Promise<string | undefined> => {
    const isRebooting = await rebootJournal(core).has(id)
    const vm = records.find(id)
    if (vm?.hostId !== hostId) return undefined
    const operation = core.tasks.operationOn(id, powerOf(vm) === 'running' ? 'migrateRunning' : undefined)
    return operation ?? (isRebooting && powerOf(vm) !== 'off' ? 'it is rebooting' : undefined)
  }

  /** Waits for whatever is working on a VM. Only a backup is cancelled, because it can take hours and be repeated. */
  const untilIdle = async ({ id, name }: StoredVm, { hostId, task: { signal, log } }: Batch, onBusy: () => void) => {
    let logged: string | undefined
    const isIdle = async () => {
      const holder = core.tasks.holder(id)
      if (holder?.kind === 'vm.backup') {
        onBusy()
        log(`Cancelling the task "${holder.title}"`)
        await core.tasks.preempt(id, 'vm.backup')
      }
      const reason = await whyBusy(id, hostId)
      if (reason === undefined) return true
      onBusy()
      if (reason !== logged) log(`Waiting for "${name}": ${reason}`)
      logged = reason
      return false
    }
    await pollUntil(isIdle, { everyMs: BUSY_POLL_MS, signal })
  }

  const evacuate = async (listed: StoredVm, batch: Batch, onQueued: () => void) => {
    const { signal, log } = batch.task
    for (let attempt = 1; ; attempt++) {
      try {
        await untilIdle(listed, batch, onQueued)
        // The VM may have been changed, stopped or deleted in the meantime.
        const vm = records.find(listed.id)
        const request = vm?.hostId === batch.hostId ? batch.requestFor(vm) : undefined
        if (vm === undefined || request === undefined || signal.aborted) return
        const { hostName, failure, mayRetry } = await move(vm, request, batch, onQueued)
        if (mayRetry && attempt < ATTEMPTS) continue
        return log(failure === undefined ? batch.migrated(vm, hostName) : `"${vm.name}" was not migrated: ${failure}`)
      } catch (error) {
        if (signal.aborted) return
        // Another operation has got the VM first.
        if ((await whyBusy(listed.id, batch.hostId)) !== undefined) continue
        const message = error instanceof Error ? error.message : String(error)
        return log(message.startsWith(`"${listed.name}"`) ? message : `"${listed.name}" was not migrated: ${message}`)
      }
    }
  }

  /** Queues the migrations in this order, and waits for all of them. */
  const evacuateAll = async (vms: readonly StoredVm[], batch: Batch) => {
    // Each migration listens for the cancellation.
    setMaxListeners(0, batch.task.signal)
    const ends: Promise<void>[] = []
    for (const vm of vms) {
      const queued = Promise.withResolvers<void>()
      const end = evacuate(vm, batch, queued.resolve).then(batch.onDone)
      ends.push(end)
      await Promise.race([queued.promise, end])
    }
    await Promise.all(ends)
  }

  return {
    async preview(hostId, { vmIds, copyDisks = false } = {}) {
      const named = vmIds && new Set(vmIds)
      const isAffected = (vm: StoredVm) => named?.has(vm.id) ?? !['off', 'crashed', 'unknown'].includes(powerOf(vm))
      const judge = async (vm: StoredVm, batch: Placements) => {
        // All reads of a choice resolve at once, so no other request would be served in between.
        await nextTurn()
        const options = await optionsOf(vm, batch)
        const isInterrupted = vmIds === undefined && powerOf(vm) !== 'running'
        return isInterrupted ? { ...options, liveProblem: `It is ${powerOf(vm).replace('-', ' ')}.` } : options
      }
      return await previewOfAll(vmsOn(hostId).filter(isAffected).reverse(), judge, { copyDisks })
    },

    async moveRunning(hostId, { requestor, copyDisks = false }, task) {
      const isRunning = (vm: StoredVm) => powerOf(vm) === 'running'
      // The VMs that others need come last.
      const vms = vmsOn(hostId).reverse()
      await evacuateAll(vms, {
        hostId,
        requestor,
        task,
        requestFor: vm => (isRunning(vm) ? { live: true, copyDisks } : undefined),
        migrated: ({ name }, hostName) => `"${name}" is now running on ${hostName}`,
        onDone: counter(task, vms.length),
      })
    },

    async moveAway(hostId, { start, requestor, copyDisks = false }, task) {
      const vms = vmsOn(hostId)
      // Waiting VMs would run if their pools were available.
      const wanted = [...start, ...(await waitingVms(core).ids())]
      const batch: Batch = {
        hostId,
        requestor,
        task,
        // The preview lists only VMs that were on, so the disks of others are not copied.
        requestFor: ({ id }) => ({ start: wanted.includes(id), copyDisks: copyDisks && start.includes(id) }),
        migrated: ({ name }, hostName) => `"${name}" was migrated to ${hostName}`,
        onDone: counter(task, vms.length),
      }
      // Each position of the start order waits for those before it.
      for (const group of Map.groupBy(vms, ({ config }) => config.startOrder?.position).values()) {
        await evacuateAll(group, batch)
        task.signal.throwIfAborted()
      }
    },
  }
}
