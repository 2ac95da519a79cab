import type { Backup } from '../../backups/catalog/backup.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import { invalidField } from '../../core/api/invalid-field.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { createResourceService } from '../../core/kinds/resource.service.ts'
import { checkLoss } from '../../core/loss/check-loss.ts'
import type { TaskContext, TaskControl } from '../../core/tasks/task-engine.ts'
import { withResult } from '../../core/tasks/with-result.ts'
import type { Ports } from '../../feature.ts'
import { networkKind, overlayNetworkKind } from '../../network/network.kind.ts'
import { endOfPoints, expiryOf } from './abandonment.rules.ts'
import { checkMappings } from './mappings.rules.ts'
import { lostSnapshots, planReplacement, replacedVmOf } from './replace.ts'
import { BY_THE_SERVICE, type StandbyContext } from './standby.context.ts'
import { type StandbyState, type StoredStandby, standbyKind } from './standby.kind.ts'
import {
  backupsFor,
  type Judged,
  networksOf,
  sourceOf,
  standbyProblems,
  standbyRef,
  statusOf,
} from './standby.rules.ts'
import type { StandbyVm, StandbyVmConfig } from './standby.schema.ts'
import { type Failover, failOver, type PlanTest, planFailover, startTest } from './start.ts'
import { deleteWithDisks, finishUpdate, update } from './update.ts'

export const UPDATE = 'standby-vm.update'
const TEST = 'standby-vm.test'
const MAX_MESSAGE = 500
const UNEXPECTED = 'An unexpected error occurred. See the logs of the host.'

export type StandbyService = ReturnType<typeof createStandbyService>

export const noBackupOn = (targetName: string) =>
  new ApiError('illegal_state', `"${targetName}" has no backup of the source VM. Check the job that backs it up.`)

/** Standby VMs: which backup each one gets, and its tasks. */
export function createStandbyService(
  context: StandbyContext,
  ports: Pick<Ports, 'backupCatalog' | 'cluster' | 'recovery'>,
) {
  const { core, vms, standbys: states } = context
  /** The tests that are running on this host. */
  const tests = new Map<string, { vmId: string; end: AbortController }>()

  const judge = async (standbys: readonly StoredStandby[]): Promise<Judged[]> => {
    if (standbys.length === 0) return []
    const networks = [
      ...(await readKind(core.store, networkKind).list()),
      ...(await readKind(core.store, overlayNetworkKind).list()),
    ]
    const now = Date.now()
    const isGone = (siteId?: string | null) => Boolean(siteId && !context.ports.sites.find(siteId))
    return await Promise.all(
      standbys.map(async standby => {
        const isUnpaired = isGone(standby.config.replication?.siteId)
        const state = await states.get(standby)
        return { standby, state: { ...state, error: state.error ?? state.refusal ?? null }, networks, now, isUnpaired }
      }),
    )
  }

  const viewOf = (judged: Judged): StandbyVm => {
    const { id, name, config, hostId, createdAt, updatedAt } = judged.standby
    const { held, error = null, lastTest = null } = judged.state ?? {}
    const state = {
      hostId,
      status: statusOf(judged),
      problem: standbyProblems(judged)[0]?.message ?? error,
      expiresAt: endOfPoints(judged) ?? expiryOf(judged),
      backupTime: held?.backupTime ?? null,
      installation: held?.source?.installation,
      excludedDisks: held?.excludedDisks,
      writtenBytes: held?.writtenBytes ?? null,
      disks: held?.disks.map(({ overlay: _, ...disk }) => disk) ?? [],
      networks: networksOf(judged),
      taskId: core.tasks.holder(id)?.id ?? null,
      testVmId: tests.get(id)?.vmId ?? null,
      lastTest,
    }
    return { id, name, config, state, createdAt, updatedAt }
  }

  const resources = createResourceService(core, standbyKind, {
    async check(next) {
      checkMappings(next.config)
      for (const field of ['maxLagSeconds', 'keepAbandonedDays', 'recoveryPoints'] as const) {
        if (next.config[field] === undefined) continue
        if (!next.config.replication) throw invalidField(field, 'Only a replica has this setting.')
      }
      for (const poolId of [next.config.poolId ?? undefined, ...next.config.diskMappings.map(each => each.poolId)]) {
        const { storesFiles } = await vms.copies.checkPool(poolId)
        if (next.config.replication || storesFiles) continue
        const message = 'A standby VM needs local storage, a Disk pool or an NFS pool. Move its disks after a failover.'
        throw new ApiError('invalid_request', message, { details: { field: 'poolId' } })
      }
      return undefined
    },
    view: async standbys =>
      await Promise.all(
        (await judge(standbys)).map(viewOf).map(each => ports.recovery.withReadiness(each, standbys.length === 1)),
      ),
  })
  const { store } = resources

  const startTask = (
    standby: StoredStandby,
    spec: { kind: string; title: string; cancellable: boolean },
    by: Requestor,
    run: (task: TaskControl) => Promise<void>,
  ) => core.tasks.start({ ...spec, targets: [standbyRef(standby)], requestor: by.name }, run)

  /** Stores why an update has failed, or with null that it has succeeded. Never rejects. */
  const noteError = async (standby: StoredStandby, cause: unknown) => {
    const isUnexpected = cause !== null && !(cause instanceof ApiError)
    if (isUnexpected) core.log.warn({ err: cause, standby: standby.name }, 'a standby VM was not updated')
    const error = isUnexpected ? UNEXPECTED : (cause?.message.slice(0, MAX_MESSAGE) ?? null)
    try {
      if ((await states.get(standby)).error !== error) await states.change(standby, { error })
    } catch (err) {
      core.log.debug({ err }, 'the status of a standby VM was not stored')
    }
  }

  /** An update may wait for a lost target for ever, and a failover or a deletion cannot. */
  const interrupt = (id: string) => core.tasks.preempt(id, UPDATE, TEST)

  /** A cancelled task does not wait for a target that hangs. */
  const listBackups = async (standby: StoredStandby, { signal }: TaskContext) => {
    signal.throwIfAborted()
    const aborted = Promise.withResolvers<never>()
    signal.addEventListener('abort', () => aborted.reject(signal.reason))
    return await Promise.race([
      ports.backupCatalog.backupsOn(standby.config.backupTargetId, { reread: true }),
      aborted.promise,
    ])
  }

  const choose = async (config: StandbyVmConfig, state: StandbyState | undefined, backups: readonly Backup[]) => {
    const { id, hostId } = await ports.cluster.get()
    const vmCreatedAt = vms.find(config.sourceVmId)?.createdAt
    return backupsFor(config, state, backups, { installationId: id ?? hostId, vmCreatedAt, now: Date.now() })
  }

  const catchUp = async (standby: StoredStandby, task: TaskControl) => {
    task.log('Asking the source for its changes')
    // Nothing can be compared with the disks of a replica that is locked.
    task.unlock()
    await context.ports.replicas.requestCycle(standby, task.signal)
    await task.relock()
    await finishUpdate(context, await store.require(standby.id), task)
  }

  const bringUpToDate = async (standby: StoredStandby, task: TaskControl) => {
    if (standby.config.replication) return await catchUp(standby, task)
    try {
      await finishUpdate(context, standby, task)
      const { targetName, backups } = await listBackups(standby, task)
      const { newest, held, isBehind } = await choose(standby.config, await states.get(standby), backups)
      if (newest === undefined) throw noBackupOn(targetName)
      const wanted = isBehind ? newest : held
      if (wanted === undefined) task.log('The target has no newer backup')
      else {
        const source = sourceOf(wanted, standby.config)
        await update(context, standby, { backupId: wanted.id, time: wanted.time, sinceId: held?.id, source }, task)
      }
      await noteError(standby, null)
    } catch (error) {
      if (!task.signal.aborted) await noteError(standby, error)
      throw error
    }
  }

  const remove = async (id: string) => {
    await interrupt(id)
    const standby = await store.require(id)
    const spec = { kind: 'standby-vm.delete', title: `Delete standby VM ${standby.name}`, cancellable: false }
    const { result } = await withResult(core.tasks, keep =>
      startTask(standby, spec, BY_THE_SERVICE, task => keep(deleteWithDisks(context, standby, task))),
    )
    await result
  }

  const requireSource = async (config: StandbyVmConfig) => {
    // Throws if only another host reaches the target.
    await context.ports.repositories.open(config.backupTargetId)
    const list = (reread: boolean) => ports.backupCatalog.backupsOn(config.backupTargetId, { reread })
    const hasSource = async (all: Backup[]) => (await choose(config, undefined, all)).newest !== undefined
    const { targetName, backups } = await list(false)
    if ((await hasSource(backups)) || (await hasSource((await list(true)).backups))) return
    if (config.sourceInstallationId === undefined)
      throw new ApiError('invalid_request', noBackupOn(targetName).message, { details: { field: 'sourceVmId' } })
    const message = `"${targetName}" has no backup of the source VM from this installation. Choose another.`
    throw new ApiError('invalid_request', message, { details: { field: 'sourceInstallationId' } })
  }

  return {
    noteError,
    /** Without its readiness. */
    stateOf: async (standby: StoredStandby) => (await judge([standby])).map(viewOf)[0]?.state,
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
        if (before.config.replication && (backupTargetId !== before.config.backupTargetId || sourceInstallationId))
          throw new ApiError('invalid_request', 'A replica cannot follow backups.', {
            details: { field: 'backupTargetId' },
          })
        if (sourceInstallationId !== undefined && sourceInstallationId !== before.config.sourceInstallationId)
          await requireSource({ ...before.config, backupTargetId, sourceInstallationId })
        const standby = await resources.update(before, body)
        const isAffected = body.poolId !== undefined || body.diskMappings || body.recoveryPoints
        if (standby.config.replication && isAffected)
          await context.ports.replicas.reconfigure(standby, BY_THE_SERVICE.name)
        return standby
      },
    } satisfies typeof resources,

    problems: async () => (await judge(await store.list())).flatMap(standbyProblems),

    points: async (id: string) => await context.ports.replicas.points.list(await store.require(id)),

    async update(id: string, by: Requestor) {
      const standby = await store.require(id)
      const spec = { kind: UPDATE, title: `Update standby VM ${standby.name}`, cancellable: true }
      return await startTask(standby, spec, by, task => bringUpToDate(standby, task))
    },

    /** For a paused standby, which must not get a newer backup. */
    async finishUpdate(id: string, by: Requestor) {
      const standby = await store.require(id)
      const spec = { kind: UPDATE, title: `Finish the update of standby VM ${standby.name}`, cancellable: true }
      return await startTask(standby, spec, by, task => finishUpdate(context, standby, task))
    },

    async startTest(
      id: string,
      { minutes, at, ofPlan }: { minutes: number; at?: string | undefined; ofPlan?: PlanTest },
      by: Requestor,
    ) {
      const standby = await store.require(id)
      const end = new AbortController()
      await vms.whenRecovered()
      const ends = AbortSignal.any(ofPlan ? [end.signal, ofPlan.end] : [end.signal])
      const started = await startTest(
        context,
        standby,
        { kind: TEST, seconds: minutes * 60, end: ends, at, ofPlan },
        by,
      )
      tests.set(id, { vmId: started.vmId, end })
      const forget = () => void tests.delete(id)
      core.tasks.wait(started.task.id).then(forget, forget)
      core.events.resource('standby-vms', id, 'updated')
      return started
    },

    async endTest(id: string) {
      const { name } = await store.require(id)
      const task = core.tasks.holder(id)
      if (task?.kind !== TEST) throw new ApiError('illegal_state', `No test of "${name}" is running.`)
      tests.get(id)?.end.abort()
      return task
    },

    async failOver(id: string, wanted: Failover, by: Requestor) {
      const standby = await store.require(id)
      await vms.whenRecovered()
      if (wanted.update && wanted.at !== undefined)
        throw invalidField('update', 'Choose either a recovery point or the latest changes.')
      const replaced = replacedVmOf(context, standby)
      if (replaced) await planReplacement(context, standby, replaced, wanted)
      else await planFailover(context, standby, wanted, { isMember: false })
      checkLoss({ losses: await lostSnapshots(context, [standby]) })
      await interrupt(id)
      const spec = { kind: 'standby-vm.fail-over', title: `Fail over to standby VM ${standby.name}`, cancellable: true }
      return await startTask(standby, spec, by, async task => {
        try {
          // A standby is paused to keep damage at its source away from it.
          if (wanted.update ?? (standby.config.enabled && wanted.at === undefined)) await bringUpToDate(standby, task)
        } catch (cause) {
          if (task.signal.aborted || !(cause instanceof ApiError)) throw cause
          const advice = 'To use the state that the standby has, fail over without the update.'
          throw new ApiError(cause.code, `${cause.message} ${advice}`, { cause })
        }
        await failOver(context, standby, wanted, by, task)
      })
    },
  }
}
