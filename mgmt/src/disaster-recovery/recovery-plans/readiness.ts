import { isDeepStrictEqual } from 'node:util'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { withDeadline } from '../../core/lib/deadline.ts'
import type { Problem } from '../../monitoring/alerts/problems.rules.ts'
import { standbyStateRecord } from '../standby/standby.kind.ts'
import type { StandbyVm } from '../standby/standby.schema.ts'
import type { StandbyService } from '../standby/standby.service.ts'
import { dryRun, type Readiness } from './dry-run.ts'
import { findStandby, membersOf } from './members.ts'
import type { PlanContext } from './plan.context.ts'
import { planKind, type StoredPlan } from './plan.kind.ts'
import {
  mappingsIn,
  memberIdsOf,
  standbyReadinessProblem,
  whyNotCurrent,
  whyNotIn,
  whyStillEmpty,
} from './plan.rules.ts'
import type { RecoveryPlan } from './plan.schema.ts'
import type { Runs } from './runs/runs.ts'

const MAX_AGE_MS = 60_000
/** How long a request waits for a dry run, which may ask a host that hangs. */
const WAIT_MS = 2_000
/** A change of any other kind may change a result. That of a standby is in the `version` of its subject. */
const WITHOUT_EFFECT = ['standby-vms', 'recovery-plans', 'replications', 'tasks', 'alerts', 'sites']

type Result = { version: string; changes: number; at: number; vms: Map<string, Readiness> }

/** Keeps the results of dry runs, for plans and for single standby VMs, until they may have changed. */
export function createReadiness(context: PlanContext, standbys: StandbyService, runs: Pick<Runs, 'list'>) {
  const { core } = context
  const plans = readKind(core.store, planKind)
  const results = new Map<string, Result>()
  let changes = 0
  const follow = () => {
    changes++
    const stop = core.events.subscribe(
      undefined,
      event => {
        if (event.type !== 'resource') return
        if (event.change === 'deleted') results.delete(event.id)
        if (!WITHOUT_EFFECT.includes(event.kind)) changes++
      },
      () => queueMicrotask(follow),
    )
    core.workers.signal.addEventListener('abort', stop)
  }
  follow()

  /** The state of a standby is only written when its settings or its disks change, not with each cycle. */
  const versionOf = async (id: string) => [
    (await findStandby(context, id))?.revision,
    (await openRecords(core.store, standbyStateRecord).get(id))?.revision,
  ]

  /** Undefined during a failover, whose new VMs would be in their own way. */
  const subjectOf = async (id: string) => {
    const plan = await plans.get(id)
    if (plan !== undefined) {
      const [last] = await runs.list(id)
      if (last?.endedAt === null && last.type !== 'test') return undefined
      const members = (await membersOf(context, plan.config.groups)).filter(({ status }) => status === 'ready')
      const version = [plan.revision, ...(await Promise.all(members.map(each => versionOf(each.id))))].join()
      return { kind: 'recovery-plans', version, members, wanted: mappingsIn(plan.config) }
    }
    const standby = await findStandby(context, id)
    if (standby === undefined || (await context.standbys.get(standby)).held === null) return undefined
    if (core.tasks.holder(id)?.kind === 'standby-vm.fail-over') return undefined
    const version = [await versionOf(id), (await plansWith(id)).map(({ revision }) => revision)].join()
    // Other hosts would take an event for a sign that this host has the standby.
    const kind = core.owns(standby) ? 'standby-vms' : undefined
    return { kind, version, members: [standby], wanted: { networkMappings: [] } }
  }
  const plansWith = async (id: string) =>
    (await plans.list()).filter(({ config }) => memberIdsOf(config.groups).includes(id))

  const isYoung = (result: Result) => performance.now() - result.at < MAX_AGE_MS

  const worker = core.workers.addKeyed('plan-checks', {
    title: 'Checking whether standby VMs and recovery plans can fail over',
    mayHang: true,
    async run(id, { signal }) {
      const [before, seen, subject] = [results.get(id), changes, await subjectOf(id)]
      if (subject === undefined) return
      const { kind, version, members, wanted } = subject
      if (before?.version === version && before.changes === seen && isYoung(before)) return
      const vms = await dryRun(context, members, wanted, signal)
      results.set(id, { version, changes: seen, at: performance.now(), vms })
      if (kind && !isDeepStrictEqual(vms, before?.vms)) core.events.resource(kind, id, 'updated')
    },
  })

  /** Unless it `isExact`, a result may be a minute behind what has changed around the standby VMs. */
  const resultOf = async (id: string, { isExact = false, waits = true } = {}) => {
    const [subject, seen] = [await subjectOf(id), changes]
    if (subject === undefined) return undefined
    const isCurrent = (result: Result | undefined) =>
      result?.version === subject.version && isYoung(result) && (!isExact || result.changes >= seen)
    if (!isCurrent(results.get(id))) {
      if (waits) await withDeadline(worker.run(id), WAIT_MS, 'late').catch(() => {})
      else worker.wake(id)
    }
    const result = results.get(id)
    return result && { vms: result.vms, isCurrent: isCurrent(result) }
  }

  return {
    async ofPlan(plan: StoredPlan, { isExact = false } = {}): Promise<Pick<RecoveryPlan['state'], 'vms' | 'isReady'>> {
      const result = await resultOf(plan.id, { isExact })
      const checked = (await membersOf(context, plan.config.groups)).map(async vm => {
        if (vm.status === 'deleted') return { ...vm, problem: whyNotIn('unplanned', vm) }
        const standby = ['ready', 'empty'].includes(vm.status) ? await findStandby(context, vm.id) : undefined
        if (standby === undefined) return vm
        const state = await standbys.stateOf(standby)
        if (vm.status === 'empty') return { ...vm, problem: whyStillEmpty(state) }
        const { preview, problem = whyNotCurrent(state) } = result?.vms.get(vm.id) ?? {}
        return { ...vm, ...(problem && { problem }), ...(preview && { preview }) }
      })
      const vms = await Promise.all(checked)
      const isReady = vms.every(({ status, problem }) => status === 'ready' && problem === undefined)
      return { vms, isReady: isReady && !result?.isCurrent ? null : isReady }
    },

    async ofStandby(standby: StandbyVm, isExact: boolean): Promise<StandbyVm> {
      const { state } = standby
      // Other hosts read a standby after each of its events, and their other lists would wait behind that.
      const result = (await resultOf(standby.id, { isExact, waits: false }))?.vms.get(standby.id)
      if (result === undefined) return standby
      const { problem = null, preview } = result
      const isReady = state.status === 'ready' && problem === null
      return { ...standby, state: { ...state, problem: state.problem ?? problem, isReady, preview } }
    },

    async problemsOfStandbys(): Promise<Problem[]> {
      const planned = new Set((await plans.list()).flatMap(({ config }) => memberIdsOf(config.groups)))
      const problems = (await standbys.resources.store.list()).map(async standby => {
        const { id, config } = standby
        // A plan raises the alert for its VMs, and a replica without any mapping may get them with its failover.
        const hasNetworks = (await context.standbys.get(standby)).held?.networks.length !== 0
        const isUnmapped = config.replication?.siteId && hasNetworks && config.networkMappings.length === 0
        if (!config.enabled || planned.has(id) || isUnmapped) return []
        const problem = (await resultOf(id))?.vms.get(id)?.problem
        return problem === undefined ? [] : [standbyReadinessProblem(standby, problem)]
      })
      return (await Promise.all(problems)).flat()
    },
  }
}
