import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../../core/api/errors.ts'
import { together } from '../../../core/lib/together.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import type { SiteOperation } from '../../../sites/sites.port.ts'
import { dryRun } from '../dry-run.ts'
import { HOST, UNTIL_DONE } from '../operations.ts'
import { type PlanContext, reasonOf } from '../plan.context.ts'
import { mappingsIn, whyNotIn } from '../plan.rules.ts'
import type { RecoveryPlanVm, RecoveryRun, RecoveryRunVm } from '../plan.schema.ts'

/** How many VMs are in the same step at once. */
const LANES = 16

export type Execution = ReturnType<typeof createExecution>
type StartedVm = { vmId: string; hasAgent: boolean; stateTime: string; isLossless: boolean; notes?: string | undefined }

export const isOpen = ({ status }: RecoveryRunVm) => status === 'waiting' || status === 'running'

export function newRunVm(type: RecoveryRun['type'], member: RecoveryPlanVm): RecoveryRunVm {
  const { id, name, group, hostId } = member
  const message = whyNotIn(type, member) ?? ''
  const results = { vmId: null, recoveryPointSeconds: null, recoverySeconds: null, hasScreenshot: false }
  return { id, name, group, hostId, status: message ? 'failed' : 'waiting', message, ...results }
}

/** What the types of runs share: the order of the groups, and the report. It changes `run`, and calls `onChange`. */
export function createExecution(
  context: PlanContext,
  run: Pick<RecoveryRun, 'id' | 'type' | 'requestor' | 'startedAt' | 'vms'>,
  config: Parameters<typeof mappingsIn>[0],
  task: Pick<TaskContext, 'signal' | 'log' | 'progress'>,
  onChange: () => void,
) {
  const { signal } = task
  // The guest of a planned failover is known to work, so it needs no earlier points.
  const mappings = mappingsIn(run.type === 'planned' ? { ...config, keepPoints: config.keepPoints ?? false } : config)
  const began = Date.parse(run.startedAt)
  const seconds = (ms: number) => Math.max(0, Math.round(ms / 1000))
  const groups = config.groups
    .map((group, at) => ({ ...group, vms: run.vms.filter(vm => vm.group === at + 1) }))
    .filter(({ vms }) => vms.length > 0)

  const report = (vm: RecoveryRunVm, change: Partial<RecoveryRunVm>) => {
    Object.assign(vm, change)
    if (change.message) task.log(`${vm.name}: ${change.message}`)
    task.progress(run.vms.filter(each => !isOpen(each)).length, run.vms.length)
    onChange()
  }

  /** Runs a step for those of the VMs that have no result yet. A failure becomes the result of its VM. */
  const step = async (
    vms: readonly RecoveryRunVm[],
    message: string,
    work: (vm: RecoveryRunVm) => Promise<unknown>,
  ) => {
    const queue = vms.filter(isOpen).values()
    const lane = async () => {
      for (const vm of queue) {
        if (signal.aborted) return
        report(vm, { status: 'running', message })
        await work(vm).catch(error => {
          if (!signal.aborted) report(vm, { status: 'failed', message: reasonOf(context, error) })
        })
      }
    }
    await together(Array.from({ length: LANES }, lane))
  }

  const onHost = <Request, Response>(
    { hostId }: RecoveryRunVm,
    operation: SiteOperation<Request, Response>,
    request: NoInfer<Request>,
    until: AbortSignal = signal,
  ) => context.sites.call(null, operation, request, { ...UNTIL_DONE, hostId: hostId ?? undefined, signal: until })

  /** Fails those of the VMs that the dry run of their failover refuses. */
  const check = async (vms: readonly RecoveryRunVm[]) => {
    const open = vms.filter(isOpen)
    for (const vm of open) report(vm, { message: 'Checking' })
    const results = await dryRun(context, open, mappings, signal)
    for (const vm of open) {
      const message = results.get(vm.id)?.problem
      if (message !== undefined) report(vm, { status: 'failed', message })
    }
  }

  /** Starts one group after another. A VM that fails does not hold up the others. */
  const startInOrder = async (how: {
    start(vm: RecoveryRunVm): Promise<StartedVm>
    /** How long a VM without a guest agent is watched. */
    bootSeconds: number
    afterBoot?(vm: RecoveryRunVm, vmId: string): Promise<void>
  }) => {
    const started = new Map<RecoveryRunVm, StartedVm>()
    const start = async (vm: RecoveryRunVm) => {
      const result = await how.start(vm)
      started.set(vm, result)
      if (result.notes) {
        task.log(`${vm.name}: ${result.notes}`)
        vm.notes = result.notes
      }
      const recoveryPointSeconds = result.isLossless ? 0 : seconds(began - Date.parse(result.stateTime))
      report(vm, { vmId: result.vmId, recoveryPointSeconds, recoverySeconds: seconds(Date.now() - began) })
    }
    const watch = async (vm: RecoveryRunVm) => {
      const { vmId = '', hasAgent = false } = started.get(vm) ?? {}
      const boot = await onHost(vm, HOST.watchBoot, { vmId, hasAgent, bootSeconds: how.bootSeconds })
      const times = { succeeded: seconds(Date.now() - began), unconfirmed: vm.recoverySeconds, failed: null }
      await how.afterBoot?.(vm, vmId)
      report(vm, { ...boot, recoverySeconds: times[boot.status] })
    }
    const boots: Promise<void>[] = []
    for (const group of groups) {
      await step(group.vms, 'Starting', start)
      const isAwaited = (vm: RecoveryRunVm) => group.waitForAgents && started.get(vm)?.hasAgent
      const { awaited = [], others = [] } = Object.groupBy(group.vms, vm => (isAwaited(vm) ? 'awaited' : 'others'))
      boots.push(step(others, 'Booting', watch))
      await step(awaited, 'Waiting for the guest agent', watch)
      if (group === groups.at(-1) || group.delaySeconds === 0 || signal.aborted) continue
      task.log(`Waiting for ${group.delaySeconds} s`)
      await delay(1000 * group.delaySeconds, undefined, { signal }).catch(() => {})
    }
    await together(boots)
  }

  /** Throws when the run was cancelled, or a VM has failed. */
  const requireSuccess = () => {
    signal.throwIfAborted()
    const [first, ...others] = run.vms.filter(({ status }) => status === 'failed')
    if (first === undefined) return
    const more = others.length > 0 ? ` and ${others.length} more` : ''
    throw new ApiError('illegal_state', `${first.name}${more} failed: ${first.message}`)
  }

  return { run, config, mappings, groups, signal, report, step, check, onHost, startInOrder, requireSuccess }
}
