import { type BackupContext, messageOf } from '../../backups/backup.context.ts'
import type { Backup } from '../../backups/catalog/backup.schema.ts'
import type { Catalog } from '../../backups/catalog/catalog.ts'
import { hereFor, thisInstallation } from '../../backups/catalog/lineage.ts'
import type { TargetService } from '../../backups/targets/target.service.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { createResourceService } from '../../core/kinds/resource.service.ts'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import { networkKind, overlayNetworkKind } from '../../network/network.kind.ts'
import { type StandbyState, type StoredStandby, standbyKind, standbyStateRecord } from './standby.kind.ts'
import {
  backupsFor,
  type Judged,
  networksOf,
  sourceOf,
  standbyProblems,
  standbyRef,
  statusOf,
} from './standby.rules.ts'
import type { StandbyVm, StandbyVmConfig, StandbyVmFailover } from './standby.schema.ts'

export const UPDATE = 'standby-vm.update'
const TEST = 'standby-vm.test'

export type StandbyService = ReturnType<typeof createStandbyService>

export const noBackupOn = (targetName: string) =>
  new ApiError('illegal_state', `"${targetName}" has no backup of the source VM. Check the job that backs it up.`)

/** Standby VMs: which backup each one gets, and its tasks. The VM feature writes the disks and starts them. */
export function createStandbyService(context: BackupContext, targets: TargetService, catalog: Catalog) {
  const { core, ports, repositories } = context
  const states = openRecords(core.store, standbyStateRecord)
  const stateOf = async (id: string) => (await states.get(id))?.value
  const vms = () => ports.vmBackups.standbys
  /** The tests that are running on this host. */
  const tests = new Map<string, { vmId: string; end: AbortController }>()

  const judge = async (standbys: readonly StoredStandby[]): Promise<Judged[]> => {
    if (standbys.length === 0) return []
    const networks = [
      ...(await readKind(core.store, networkKind).list()),
      ...(await readKind(core.store, overlayNetworkKind).list()),
    ]
    const now = Date.now()
    return await Promise.all(
      standbys.map(async standby => ({ standby, state: await stateOf(standby.id), networks, now })),
    )
  }

  const viewOf = (judged: Judged): StandbyVm => {
    const { id, name, config, hostId, createdAt, updatedAt } = judged.standby
    const { held, error = null, lastTest = null } = judged.state ?? {}
    const state = {
      hostId,
      status: statusOf(judged),
      problem: standbyProblems(judged)[0]?.message ?? error,
      backupTime: held?.backupTime ?? null,
      installation: held?.source?.installation,
      excludedDisks: held?.excludedDisks,
      writtenBytes: held?.writtenBytes ?? null,
      disks: held?.disks.map(({ overlay: _, ...disk }) => disk) ?? [],
      networks: networksOf(judged).map(({ isMissing: _, ...network }) => network),
      taskId: core.tasks.holder(id)?.id ?? null,
      testVmId: tests.get(id)?.vmId ?? null,
      lastTest,
    }
    return { id, name, config, state, createdAt, updatedAt }
  }

  const resources = createResourceService(core, standbyKind, {
    async check(next) {
      if (next.config.sourceInstallationId !== undefined) core.level.require(3, 'Choosing the source installation')
      await vms().check(next)
      return undefined
    },
    view: async standbys => (await judge(standbys)).map(viewOf),
  })
  const { store } = resources

  const changed = async (id: string) => {
    if (await store.has(id)) core.events.resource('standby-vms', id, 'updated')
  }
  /** Other hosts and the UI learn that it has begun and ended. */
  const announce = async <T extends { id: string }>(standby: StoredStandby, task: T) => {
    await changed(standby.id)
    core.tasks
      .wait(task.id)
      .then(() => changed(standby.id))
      .catch(() => {})
    return task
  }
  const startTask = async (
    standby: StoredStandby,
    spec: { kind: string; title: string; cancellable: boolean },
    by: Requestor,
    run: (task: TaskContext) => Promise<void>,
  ) =>
    await announce(
      standby,
      await core.tasks.start({ ...spec, targets: [standbyRef(standby)], requestor: by.name }, run),
    )

  /** An update may wait for a lost target for ever, and a failover or a deletion cannot. */
  const interrupt = (id: string) => core.tasks.preempt(id, UPDATE, TEST)

  /** A cancelled task does not wait for a target that hangs. */
  const listBackups = async (standby: StoredStandby, { signal }: TaskContext) => {
    const target = await targets.require(standby.config.backupTargetId)
    signal.throwIfAborted()
    const aborted = Promise.withResolvers<never>()
    signal.addEventListener('abort', () => aborted.reject(signal.reason))
    return { target, backups: await Promise.race([catalog.reread(target), aborted.promise]) }
  }

  const choose = async (config: StandbyVmConfig, state: StandbyState | undefined, backups: readonly Backup[]) =>
    backupsFor(config, state, backups, await hereFor(context, (await thisInstallation(context)).id, config.sourceVmId))

  const bringUpToDate = async (standby: StoredStandby, task: TaskContext) => {
    try {
      await vms().settle(standby, task)
      const { target, backups } = await listBackups(standby, task)
      const { newest, held, isBehind } = await choose(standby.config, await stateOf(standby.id), backups)
      if (newest === undefined) throw noBackupOn(target.name)
      const wanted = isBehind ? newest : held
      if (wanted === undefined) task.log('The target has no newer backup')
      else {
        const source = sourceOf(wanted, standby.config)
        await vms().update(standby, { backupId: wanted.id, time: wanted.time, sinceId: held?.id, source }, task)
      }
      await vms().noteError(standby, null)
    } catch (error) {
      if (!task.signal.aborted) await vms().noteError(standby, messageOf(context, error))
      throw error
    }
  }

  const remove = async (id: string) => {
    await interrupt(id)
    const standby = await store.require(id)
    const spec = { kind: 'standby-vm.delete', title: `Delete standby VM ${standby.name}`, cancellable: false }
    let outcome: Promise<void> | undefined
    const task = await startTask(standby, spec, { name: 'system' }, task => {
      outcome = vms().remove(standby, task)
      return outcome
    })
    await core.tasks.wait(task.id)
    await (outcome ?? Promise.reject(CANCELLED))
  }

  const requireSource = async (config: StandbyVmConfig) => {
    const target = await targets.require(config.backupTargetId)
    // Throws if only another host reaches it.
    await repositories.open(target.config)
    const hasSource = async (all: Backup[]) => (await choose(config, undefined, all)).newest !== undefined
    if ((await hasSource(await catalog.of(target))) || (await hasSource(await catalog.reread(target)))) return
    if (config.sourceInstallationId === undefined)
      throw new ApiError('invalid_request', noBackupOn(target.name).message, { details: { field: 'sourceVmId' } })
    const message = `"${target.name}" has no backup of the source VM from this installation. Choose another.`
    throw new ApiError('invalid_request', message, { details: { field: 'sourceInstallationId' } })
  }

  return {
    stateOf,
    choose,
    remove,
    resources: {
      ...resources,
      async create(body, hostId) {
        await requireSource(body)
        return await resources.create(body, hostId)
      },
      async update(before, body) {
        const { sourceInstallationId, backupTargetId = before.config.backupTargetId } = body
        if (sourceInstallationId !== undefined && sourceInstallationId !== before.config.sourceInstallationId)
          await requireSource({ ...before.config, backupTargetId, sourceInstallationId })
        return await resources.update(before, body)
      },
    } satisfies typeof resources,

    problems: async () => (await judge(await store.list())).flatMap(standbyProblems),

    async update(id: string, by: Requestor) {
      const standby = await store.require(id)
      const spec = { kind: UPDATE, title: `Update standby VM ${standby.name}`, cancellable: true }
      return await startTask(standby, spec, by, task => bringUpToDate(standby, task))
    },

    /** For a paused standby, which must not get a newer backup. */
    async settle(id: string, by: Requestor) {
      const standby = await store.require(id)
      const spec = { kind: UPDATE, title: `Finish the update of standby VM ${standby.name}`, cancellable: true }
      return await startTask(standby, spec, by, task => vms().settle(standby, task))
    },

    async startTest(id: string, { minutes }: { minutes: number }, by: Requestor) {
      const standby = await store.require(id)
      const end = new AbortController()
      const started = await vms().startTest(standby, { kind: TEST, seconds: minutes * 60, end: end.signal }, by)
      tests.set(id, { vmId: started.vmId, end })
      const forget = () => void tests.delete(id)
      core.tasks.wait(started.task.id).then(forget, forget)
      await announce(standby, started.task)
      return started
    },

    async endTest(id: string) {
      const { name } = await store.require(id)
      const task = core.tasks.holder(id)
      if (task?.kind !== TEST) throw new ApiError('illegal_state', `No test of "${name}" is running.`)
      tests.get(id)?.end.abort()
      return task
    },

    async failOver(id: string, wanted: StandbyVmFailover, by: Requestor) {
      const standby = await store.require(id)
      await vms().checkFailover(standby, wanted)
      await interrupt(id)
      const spec = { kind: 'standby-vm.fail-over', title: `Fail over to standby VM ${standby.name}`, cancellable: true }
      return await startTask(standby, spec, by, async task => {
        try {
          if (wanted.update) await bringUpToDate(standby, task)
        } catch (cause) {
          if (task.signal.aborted || !(cause instanceof ApiError)) throw cause
          const advice = 'To use the state that the standby has, fail over without the update.'
          throw new ApiError(cause.code, `${cause.message} ${advice}`, { cause })
        }
        await vms().failOver(standby, wanted, by, task)
      })
    },
  }
}
