import type { Core, Service } from '../../core/api/ports.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { Step } from '../../core/kinds/transaction.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { Worker } from '../../core/workers/workers.ts'
import type { LocalMember } from '../membership/local-member.ts'
import { memberStore } from '../membership/member.store.ts'
import { reservationRecord } from '../placement/reservation.kind.ts'
import { leftoversOn } from '../records/disputed-vms.ts'
import { LOCK_OUT_LEVEL, removedHostRecord } from './removed-host.kind.ts'
import type { RotationService } from './rotation.service.ts'

const RECHECK_MS = 15_000
/** Each attempt restarts the database. */
const RETRIES = { retryMs: 60_000, maxRetryMs: 3_600_000 }
const VOTERS_SETTLE = { everyMs: 250, forMs: 60_000 }

export interface LockOut {
  /** For the commit that ends the membership of a lost host. */
  noting(hostId: string, name: string): Promise<Step[]>
  /** Rotates the keys after that commit, or tells the task what this waits for. It does not reject. */
  now(hostId: string, task: Pick<TaskContext, 'log'>): Promise<void>
}

/** Rotates the keys as soon as it can while a removed host has valid ones (ADR 219). */
export function createLockOut(
  core: Core,
  local: Pick<LocalMember, 'current'>,
  rotation: () => Pick<RotationService, 'get' | 'rotate'>,
): LockOut & Service & { overdue(): Promise<string[]> } {
  const workers = core.workers.group()
  const [removed, members] = [openRecords(core.store, removedHostRecord), memberStore(core.store)]
  let worker: Worker | undefined

  /** One host is responsible, because two rotations at once end each other. */
  const dueHere = async () => {
    const ids = (await members.list()).map(({ id }) => id)
    const due = (await removed.listReadable())
      .filter(({ id, value }) => !value.isLockedOut && !ids.includes(id))
      .sort((a, b) => a.value.removedAt.localeCompare(b.value.removedAt))
    const responsible = ids.find(id => id === due.at(-1)?.value.byId) ?? ids[0]
    return responsible === core.hostId ? due : []
  }
  const whyNotNow = async (): Promise<string | undefined> => {
    const { taskId, obstacles } = await rotation().get()
    if (taskId !== null) return 'Another rotation is in progress.'
    const ids = (await members.list()).map(({ id }) => id)
    const migrations = await openRecords(core.store, reservationRecord).listReadable()
    return (
      obstacles[0] ??
      (migrations.some(({ value }) => ids.includes(value.hostId)) ? 'A VM is being migrated.' : undefined)
    )
  }
  /** Resolves with whether a rotation is still due. */
  const attempt = async (signal: AbortSignal): Promise<boolean> => {
    for (const { id } of await removed.listReadable()) if (await members.get(id)) await removed.delete(id)
    if ((await dueHere()).length === 0) return false
    if (await whyNotNow()) return true
    // The removal of a voter changes the others, which a restart of their database would interrupt.
    const isSettled = async () => (await members.list()).filter(({ voter }) => voter).length % 2 === 1
    await pollUntil(isSettled, { ...VOTERS_SETTLE, signal })
    const { status, error } = await core.tasks.wait((await rotation().rotate({ name: 'system' })).id)
    if (status !== 'succeeded') throw new Error(error?.message ?? 'The rotation was cancelled.')
    return (await dueHere()).length > 0
  }

  return {
    async noting(hostId, name) {
      const generation = local.current?.membership.generation
      if (core.level.current() < LOCK_OUT_LEVEL || generation === undefined) return []
      const taken = await leftoversOn(core.store, hostId)
      const removedAt = new Date().toISOString()
      return [removed.putting(hostId, { name, removedAt, byId: core.hostId, isLockedOut: false, generation, taken })]
    },
    async now(hostId, task) {
      const note = await removed.get(hostId)
      if (note === undefined)
        return task.log('It still has the keys of the cluster. Rotate them under Settings → Secrets.')
      task.log('Rotating the keys, to lock it out')
      const failure = await worker?.run().then(
        () => undefined,
        (error: Error) => error.message,
      )
      if ((await removed.get(hostId))?.value.isLockedOut) return
      task.log(`The keys are rotated later, automatically. ${failure ?? (await whyNotNow()) ?? ''}`.trim())
    },
    /** The names of the removed hosts that this one has to lock out. */
    overdue: async () => (await dueHere()).map(({ value }) => value.name),
    async start() {
      worker = workers.add('lock-out', {
        title: 'Locking out removed hosts',
        ...RETRIES,
        on: ['members'],
        atOnce: true,
        alert: false,
        mayHang: true,
        when: () => local.current !== undefined,
        run: async ({ signal, again }) => (await attempt(signal)) && again(RECHECK_MS),
      })
    },
    close: workers.close,
  }
}
