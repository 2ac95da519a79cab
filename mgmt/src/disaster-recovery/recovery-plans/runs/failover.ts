import { ApiError } from '../../../core/api/errors.ts'
import { succeeds } from '../../../core/lib/succeeds.ts'
import { together } from '../../../core/lib/together.ts'
import type { Attempt } from '../../standby/takeover.ts'
import { findStandby } from '../members.ts'
import { HOST, SOURCE, UNTIL_DONE } from '../operations.ts'
import { type PlanContext, siteName } from '../plan.context.ts'
import type { RecoveryPlanFailover, RecoveryRunVm } from '../plan.schema.ts'
import { takeoverStore } from '../takeover.store.ts'
import { type Execution, isOpen } from './execution.ts'

type Shutdown = Pick<RecoveryPlanFailover, 'shutdownSeconds' | 'stopAfterTimeout'>
type Source = { siteId: string; vmId: string; standbyId: string }

/** The order of these steps is what keeps a VM from running at both sites (adr/0196). */
export async function failOver(
  context: PlanContext,
  execution: Execution,
  { start, bootSeconds, shutdownSeconds, stopAfterTimeout }: Shutdown & { start: boolean; bootSeconds: number },
): Promise<void> {
  const { core, sites } = context
  const { run, step, onHost, report, requireSuccess } = execution
  const { requestor } = run
  const takeovers = takeoverStore(core)
  const patiently = { ...UNTIL_DONE, signal: execution.signal }
  const stopped = new Set<RecoveryRunVm>()
  const prepared = new Set<RecoveryRunVm>()
  const undone = new Map<RecoveryRunVm, { vmId: string; message: string }>()
  const attempts = new Map<RecoveryRunVm, Attempt>()

  /** Of the replicas that have yet to fail over. */
  const sources = new Map<RecoveryRunVm, Source>()
  for (const vm of run.vms) {
    const { config } = (await findStandby(context, vm.id)) ?? {}
    if (config?.replication?.siteId && (await takeovers.get(vm.id))?.status !== 'done')
      sources.set(vm, { siteId: config.replication.siteId, vmId: config.sourceVmId, standbyId: vm.id })
  }

  const atSources = async (
    vms: RecoveryRunVm[],
    message: string,
    work: (source: Source, vm: RecoveryRunVm) => Promise<unknown>,
  ) => {
    await step(vms, message, async vm => {
      const source = sources.get(vm)
      if (source !== undefined) await work(source, vm)
    })
    requireSuccess()
  }
  const sync =
    (lastOfAttemptId: string | null) =>
    ({ siteId, ...source }: Source) =>
      sites.call(siteId, SOURCE.sync, { ...source, lastOfAttemptId }, patiently)

  const shutDown = async ({ siteId, ...source }: Source, vm: RecoveryRunVm) => {
    const standby = await findStandby(context, vm.id)
    if (standby === undefined) throw new ApiError('not_found', 'Its standby VM has been deleted.')
    prepared.add(vm)
    await takeovers.prepare(standby, run.id)
    const request = { ...source, attemptId: run.id, shutdownSeconds, stopAfterTimeout }
    if ((await sites.call(siteId, SOURCE.shutDown, request, patiently)).wasStopped) stopped.add(vm)
    attempts.set(vm, { id: run.id, offSince: (await onHost(vm, HOST.readClock, {})).now })
  }

  /** Undefined when the source does not respond: it then asks by itself. */
  const notify = ({ siteId, ...source }: Source) => sites.call(siteId, SOURCE.review, source).catch(() => undefined)

  /** The VM of a planned failover that has never started equals its source, so undoing that loses nothing. */
  const giveBack = async (vm: RecoveryRunVm, vmId: string) => {
    const { signal } = core.workers
    if ((await onHost(vm, HOST.readPower, { vmId }, signal)).isRunning) return
    const { message } = await onHost(vm, HOST.giveBack, { vmId, discardChanges: true }, signal)
    undone.set(vm, { vmId, message })
  }

  /** Cancelling does not interrupt this, which would leave the VM off at both sites. */
  const takeOver = async (vm: RecoveryRunVm) => {
    const { signal } = core.workers
    const result = await onHost(
      vm,
      HOST.promote,
      { standbyId: vm.id, attempt: attempts.get(vm), ...execution.mappings, requestor },
      signal,
    )
    const { vmId } = result
    report(vm, { vmId })
    if (!start) report(vm, { status: 'succeeded', message: 'It has been created, and stays off.' })
    else
      await onHost(vm, HOST.start, { vmId, requestor }, signal).catch(async error => {
        // With a source that is silent or too old, it stays here, and the report says so.
        if (attempts.has(vm)) await succeeds(giveBack(vm, vmId))
        throw error
      })
    return result
  }

  /** Gives a VM back to its source unless it has been promoted, and says where it is. */
  const whereIs = async (vm: RecoveryRunVm, source: Source): Promise<string> => {
    const site = siteName(context, source.siteId)
    const { vmId, message } = undone.get(vm) ?? {}
    if (vmId !== undefined) {
      const retired = await onHost(vm, HOST.retire, { vmId, discardChanges: true, requestor }).catch(() => undefined)
      return `The failover was undone. ${message} ${retired?.message ?? 'Undo it once more to replicate it again.'}`
    }
    if (prepared.has(vm)) await takeovers.abandon(vm.id, run.id)
    const takeover = await takeovers.getConfirmed(vm.id)
    if (takeover?.status === 'done') return `It has failed over, and does not start at ${site}.`
    if (takeover !== undefined) return 'Its failover is undecided, and it may be off at both sites.'
    if (!prepared.has(vm)) return `Nothing was changed at ${site}.`
    const state = await notify(source)
    if (state === undefined) return `It may be off at both sites until ${site} responds, which then starts it again.`
    return state.isRunning ? `It is running at ${site}.` : `It stays at ${site}, where it is off.`
  }

  const conclude = async (vm: RecoveryRunVm) => {
    const source = sources.get(vm)
    if (stopped.has(vm) && !isOpen(vm))
      report(vm, { message: `${vm.message} Its source VM was stopped without a shutdown.` })
    if (source === undefined || !(isOpen(vm) || vm.status === 'failed')) return
    const where = await whereIs(vm, source)
    if (isOpen(vm)) report(vm, { status: vm.recoverySeconds === null ? 'skipped' : 'unconfirmed', message: where })
    else report(vm, { message: `${vm.message} ${where}` })
  }

  try {
    if (run.type === 'planned') {
      await atSources(run.vms, 'Replicating', async (source, vm) => {
        // The source compares the whole disks, which a test prevents. Usually none is running.
        await succeeds(onHost(vm, HOST.endStandbyTest, { standbyId: vm.id }))
        await sync(null)(source)
      })
      await execution.check([...sources.keys()])
      requireSuccess()
      for (const { vms } of execution.groups.toReversed()) await atSources(vms, 'Shutting down', shutDown)
      await atSources(run.vms, 'Replicating the last changes', sync(run.id))
    }
    await execution.startInOrder({ start: takeOver, bootSeconds })
  } finally {
    if (!core.workers.signal.aborted) for (const { vms } of execution.groups) await together(vms.map(conclude))
  }
}
