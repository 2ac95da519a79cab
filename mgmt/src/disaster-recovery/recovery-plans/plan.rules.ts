import { ApiError } from '../../core/api/errors.ts'
import type { Problem } from '../../monitoring/alerts/problems.rules.ts'
import type { PointChoice } from '../standby/points.schema.ts'
import { isNamed, standbyRef } from '../standby/standby.rules.ts'
import type { StandbyVm } from '../standby/standby.schema.ts'
import {
  MAX_PLAN_VMS,
  type RecoveryGroup,
  type RecoveryPlanConfig,
  type RecoveryPlanVm,
  type RecoveryRun,
} from './plan.schema.ts'

type Named = { id: string; name: string }

const KEPT_RUNS = 10

const RUN_NOUNS: Record<RecoveryRun['type'], string> = {
  test: 'Test',
  planned: 'Planned failover',
  unplanned: 'Unplanned failover',
  reverse: 'Reversal of the replication',
  undo: 'Undoing the failover',
}

export { isNamed }
/** What the hosts of a site are told about a plan. */
export const mappingsIn = ({ groups: _, ...mappings }: RecoveryPlanConfig & PointChoice & { byName?: boolean }) => ({
  ...mappings,
  isOfPlan: true,
})
export const memberIdsOf = (groups: readonly RecoveryGroup[]) => groups.flatMap(group => group.standbyVmIds)
const invalid = (message: string, field: string) => new ApiError('invalid_request', message, { details: { field } })
const hasDuplicates = (values: readonly string[]) => new Set(values).size < values.length

/** `productionIds` are the networks that the VMs of the plan use after a failover. */
export function checkPlan({ groups, networkMappings }: RecoveryPlanConfig, productionIds: readonly (string | null)[]) {
  const ids = memberIdsOf(groups)
  if (hasDuplicates(ids)) throw invalid('A standby VM can be in a plan only once.', 'groups')
  if (ids.length > MAX_PLAN_VMS) throw invalid(`A plan can have up to ${MAX_PLAN_VMS} VMs.`, 'groups')
  const production = [...productionIds, ...networkMappings.map(each => each.networkId)]
  const exposed = networkMappings.find(({ testNetworkId }) => testNetworkId && production.includes(testNetworkId))
  if (exposed === undefined) return
  const message = `The test network for "${exposed.from}" is also used after a failover. Choose one that is isolated from production.`
  throw invalid(message, 'networkMappings')
}

/** Why a VM cannot take part in such a run. A repeated failover only starts the VMs that are here already. */
export function whyNotIn(type: RecoveryRun['type'], { status, siteId }: RecoveryPlanVm): string | undefined {
  if (status === 'deleted') return 'It has been deleted. Remove it from the plan.'
  if (type === 'undo') return siteId === null ? 'It is not replicated from another site.' : undefined
  if (status === 'failed-back')
    return 'Its former site holds it again. Undo the failover, or reverse the replication at that site.'
  const isHere = status === 'failed-over' || status === 'reversed'
  const needsSite = type === 'reverse' || (type === 'planned' && !isHere)
  if (needsSite && siteId === null) return 'It is not replicated from another site.'
  if (type === 'reverse') return isHere ? undefined : 'It has not failed over.'
  if (status === 'empty') return 'Its first copy is not complete yet.'
  return type === 'test' && isHere ? 'It has already failed over.' : undefined
}

const whyNoUpdates = ({ problem, status }: StandbyVm['state']) =>
  problem ?? (status === 'paused' ? 'Its standby VM is paused.' : 'It gets no updates.')

/** Why a standby that has data does not follow its source. Its status is that of the list of standby VMs. */
export function whyNotCurrent(state: StandbyVm['state'] | undefined): string | undefined {
  if (state === undefined || state.status === 'ready') return undefined
  return `${whyNoUpdates(state)} An unplanned failover starts it from the data that is here.`
}

/** Why a standby without data is not just making its first copy. */
export function whyStillEmpty(state: StandbyVm['state'] | undefined): string | undefined {
  if (state === undefined || state.status === 'empty' || state.backupTime !== null) return undefined
  return `It has no complete copy. ${whyNoUpdates(state)}`
}

/** A planned failover is refused as a whole. Other runs go on without the VMs that cannot take part. */
export function selectVms(type: RecoveryRun['type'], all: RecoveryPlanVm[], chosen: readonly string[] | undefined) {
  const unknown = chosen?.find(each => !all.some(vm => isNamed(vm, each)))
  if (unknown !== undefined) throw invalid(`The plan has no VM "${unknown}".`, 'vms')
  const vms = all.filter(vm => chosen?.some(each => isNamed(vm, each)) ?? true)
  const unable = vms.filter(vm => whyNotIn(type, vm) !== undefined)
  const [first] = unable
  if (first !== undefined && (type === 'planned' || unable.length === vms.length))
    throw new ApiError('illegal_state', `Not possible for "${first.name}": ${whyNotIn(type, first)}`)
  return vms
}

/** `runs` has the newest first. The last test is kept, however old it is. */
export function expiredRuns(runs: readonly RecoveryRun[]): RecoveryRun[] {
  const lastTest = runs.find(({ type }) => type === 'test')
  return runs.slice(KEPT_RUNS).filter(run => run !== lastTest)
}

export function runProblem({ id, name }: Named, run: RecoveryRun | undefined): Problem | undefined {
  if (run?.status !== 'failed' && run?.status !== 'interrupted') return undefined
  return {
    kind: 'backup',
    subject: `${id} run`,
    severity: run.type === 'planned' || run.type === 'unplanned' ? 'critical' : 'warning',
    title: `${RUN_NOUNS[run.type]} of ${name} did not succeed`,
    message: `${run.error} Check its report, and run it again.`,
    resource: { kind: 'recovery-plans', id, name },
    page: '/backups?tab=plans',
  }
}

export function readinessProblem({ id, name }: Named, vms: readonly RecoveryPlanVm[]): Problem | undefined {
  const [first, ...others] = vms.filter(vm => vm.problem !== undefined)
  if (first === undefined) return undefined
  const more = others.length > 0 ? ` and ${others.length} more` : ''
  return {
    kind: 'backup',
    subject: `${id} readiness`,
    severity: 'warning',
    title: `Recovery plan ${name} is not ready`,
    message: `${first.name}${more} ${others.length > 0 ? 'are' : 'is'} not ready. ${first.problem}`,
    resource: { kind: 'recovery-plans', id, name },
    page: '/backups?tab=plans',
  }
}

export const standbyReadinessProblem = (standby: Named, message: string): Problem => ({
  kind: 'backup',
  subject: `${standby.id} readiness`,
  severity: 'warning',
  title: `Standby VM ${standby.name} cannot fail over`,
  message,
  resource: standbyRef(standby),
  page: '/backups?tab=standby',
})
