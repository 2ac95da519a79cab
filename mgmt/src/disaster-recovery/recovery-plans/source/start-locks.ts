import { ApiError } from '../../../core/api/errors.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import { pollUntil } from '../../../core/lib/retry.ts'
import { together } from '../../../core/lib/together.ts'
import type { SiteGate } from '../../../vms/recoverable/recoverable.port.ts'
import { START_LOCKS } from '../../../vms/vm.rules.ts'
import { replicationKind } from '../../replication/replication.kind.ts'
import { BY_THE_SERVICE } from '../../standby/standby.context.ts'
import { TARGET, type Verdict } from '../operations.ts'
import { type PlanContext, siteName, startUnlessRunning } from '../plan.context.ts'
import { type StartLock, startLockRecord } from '../plan.kind.ts'
import { lockProblem } from '../plan.rules.ts'

/** After its start, a host waits this long for the target of a VM. A lost target must not keep production off. */
export const TARGET_WAIT_MS = 120_000
const ASK_TIMEOUT_MS = 5_000
const REVIEW_MS = 30_000
const SOON_MS = 2_000

type Replicated = Pick<StartLock, 'siteId' | 'standbyId' | 'settings'>
/** A VM whose target is asked, with its lock from before the question. */
type Subject = Replicated & { vmId: string; lock: StartLock | undefined; revision: number }

export type StartLocks = ReturnType<typeof createStartLocks>

/** Keeps VMs off that fail over to another site, or have. Only that site's verdict, or an administrator, lifts a lock. */
export function createStartLocks(context: PlanContext) {
  const { core, sites, replication, vms } = context
  const { workers } = core
  const locks = openRecords(core.store, startLockRecord)
  const replications = readKind(core.store, replicationKind)
  const heardSiteIds = new Set<string>()
  let startedAt = Number.POSITIVE_INFINITY

  const replicatedTo = async (vmId: string): Promise<Replicated | undefined> => {
    const { config, state } = (await replication.ofVm(vmId)) ?? {}
    if (!config?.siteId || !state?.standby) return undefined
    const { siteId, intervalSeconds, maxLagSeconds, quiesce, bandwidthMiBps } = config
    return {
      siteId,
      standbyId: state.standby.id,
      settings: { intervalSeconds, maxLagSeconds, quiesce, bandwidthMiBps },
    }
  }

  const subjectOf = async (vmId: string): Promise<Subject | undefined> => {
    const { value: lock, revision = 0 } = (await locks.get(vmId)) ?? {}
    const target = lock && lock.status !== 'lifted' ? lock : ((await replicatedTo(vmId)) ?? lock)
    return (
      target && { siteId: target.siteId, standbyId: target.standbyId, settings: target.settings, vmId, lock, revision }
    )
  }

  const note = async ({ vmId, lock, revision, ...target }: Subject, verdict: Verdict | undefined) => {
    const since = new Date().toISOString()
    // A lock that was placed after the question belongs to a later attempt.
    if (verdict === 'none' && lock?.status === 'failing-over')
      await locks.put(vmId, { ...lock, status: 'lifted', since }, revision)
    if (verdict !== 'superseded' || lock?.status === 'superseded') return
    const attemptId = lock?.status === 'failing-over' ? lock.attemptId : null
    await locks.put(
      vmId,
      { ...target, status: 'superseded', attemptId, wasRunning: false, nicIds: [], since },
      revision,
    )
  }

  /** Empty when the site does not respond. */
  const ask = async (siteId: string, subjects: readonly Subject[], abandon = false): Promise<Verdict[]> => {
    const request = { standbyIds: subjects.map(each => each.standbyId), abandon }
    const options = { timeoutMs: ASK_TIMEOUT_MS, signal: workers.signal }
    const response = await sites.call(siteId, TARGET.verdicts, request, options).catch(() => undefined)
    if (response === undefined) return []
    await together(subjects.map((subject, at) => note(subject, response.verdicts[at])))
    return response.verdicts
  }

  const setConnected = async (vmId: string, nicIds: readonly string[], connected: boolean) => {
    for (const { id } of vms.require(vmId).config.nics.filter(nic => nicIds.includes(nic.id))) {
      await core.tasks.preempt(vmId, 'vm.backup')
      await core.tasks.whenFree(vmId, workers.signal, () => vms.control.setConnected(vmId, id, connected))
    }
  }

  const endReplication = async (vmId: string, { standbyId }: StartLock) => {
    const current = await replication.ofVm(vmId)
    if (current?.state.standby?.id === standbyId) await replication.remove(current.id, { keepsStandby: true })
  }

  /** It keeps running, because it may have the only copy of its last writes. */
  const isolate = async (vmId: string) => {
    const nicIds = vms.require(vmId).config.nics.flatMap(nic => (nic.connected === false ? [] : nic.id))
    if (nicIds.length === 0 || (await vms.isOffNow(vmId))) return
    await locks.change(vmId, lock => lock && { ...lock.value, nicIds: [...new Set([...lock.value.nicIds, ...nicIds])] })
    await setConnected(vmId, nicIds, false)
  }

  const showLock = (vmId: string, lock: StartLock | undefined) =>
    vms.control.setStartLock(vmId, lock?.status === 'lifted' ? undefined : lock?.status)

  const enforcer = workers.addKeyed('start-locks', {
    title: 'Completing failovers to other sites',
    mayHang: true,
    async run(vmId, { signal, again }) {
      await vms.whenKnown()
      const { value: lock, revision } = (await locks.get(vmId)) ?? {}
      if (lock === undefined || lock.status === 'failing-over' || vms.own(vmId)?.phase !== 'ready') return
      showLock(vmId, lock)
      if (lock.status === 'superseded') return await isolate(vmId).then(() => endReplication(vmId, lock))
      if (lock.wasRunning && (await vms.isOffNow(vmId))) {
        const task = await startUnlessRunning(context, vmId, BY_THE_SERVICE, signal)
        // A failed task of the service raises an alert.
        if (task !== undefined) await core.tasks.wait(task.id, signal)
      }
      // A guest completes a shutdown that is no longer needed.
      else if (lock.wasRunning && Date.now() - Date.parse(lock.since) < vms.control.shutdownMs) return again(SOON_MS)
      await locks.delete(vmId, revision)
    },
  })

  const reviewer = workers.add('failover-verdicts', {
    title: 'Asking other sites whether replicas have failed over',
    on: ['sites'],
    pauseMs: 500,
    async run({ again }) {
      const replicated = (await replications.list()).flatMap(({ config }) => (config.siteId ? config.vmId : []))
      const vmIds = [...new Set([...replicated, ...(await locks.ids())])]
      if (vmIds.length === 0) return
      const subjects = (await Promise.all(vmIds.filter(vms.own).map(subjectOf))).filter(each => each !== undefined)
      for (const { vmId, lock } of subjects) if (lock) enforcer.wake(vmId)
      const open = subjects.filter(({ lock }) => lock?.status !== 'superseded')
      const bySite = [...Map.groupBy(open, each => each.siteId)]
      await together(
        bySite.map(async ([siteId, ofSite]) => (await ask(siteId, ofSite)).length > 0 && heardSiteIds.add(siteId)),
      )
      again(open.some(({ lock }) => lock?.status === 'failing-over') ? SOON_MS : REVIEW_MS)
    },
  })

  /** `unknown` while it is too early to give up on a silent target. */
  const judge = async (vmId: string): Promise<keyof typeof START_LOCKS | 'free' | 'unknown'> => {
    const subject = await subjectOf(vmId)
    if (subject === undefined) return 'free'
    const { siteId, lock } = subject
    if (lock !== undefined && lock.status !== 'lifted') return lock.status
    const [verdict] = await ask(siteId, [subject])
    if (verdict !== undefined)
      return ({ none: 'free', stalled: 'free', pending: 'failing-over', superseded: 'superseded' } as const)[verdict]
    return heardSiteIds.has(siteId) || performance.now() - startedAt > TARGET_WAIT_MS ? 'free' : 'unknown'
  }

  const gate: SiteGate = {
    async mayAutostart(vmId) {
      const result = await judge(vmId)
      if (result === 'superseded') return 'never'
      return result === 'free' ? 'now' : 'later'
    },
    async confirmStart(vmId) {
      const known = () => judge(vmId).then(result => result !== 'unknown' && result)
      const result = await pollUntil(known, { everyMs: SOON_MS, signal: workers.signal })
      if (result !== undefined && result !== 'free') throw new ApiError('illegal_state', START_LOCKS[result])
    },
  }

  vms.onDeletion(async vmId => {
    if (await locks.has(vmId)) await locks.delete(vmId)
  })

  return {
    gate,
    subjectOf,

    async start() {
      startedAt = performance.now()
      const options = { signal: workers.signal, log: core.log }
      await locks.follow((vmId, lock) => {
        showLock(vmId, lock?.value)
        if (vms.own(vmId)) core.events.resource('vms', vmId, 'updated')
        reviewer.wake()
      }, options)
      await replications.follow(() => reviewer.wake(), options)
    },

    /** The caller has the VM's task lock, so no start is under way. */
    async lock({ vmId, siteId, standbyId, settings }: Subject, attemptId: string): Promise<void> {
      const isOn = !(await vms.isOffNow(vmId))
      await locks.change(vmId, current => {
        if (current?.value.status === 'superseded') throw new ApiError('illegal_state', START_LOCKS.superseded)
        const wasRunning = isOn || current?.value.wasRunning === true
        const since = new Date().toISOString()
        return { siteId, standbyId, settings, status: 'failing-over', attemptId, wasRunning, nicIds: [], since }
      })
    },

    /** Asks the target now, and acts on its verdict. Returns the lock that remains. */
    async review(vmId: string, { abandon = false } = {}): Promise<StartLock | undefined> {
      const subject = await subjectOf(vmId)
      if (subject !== undefined) await ask(subject.siteId, [subject], abandon)
      await enforcer.run(vmId)
      return (await locks.get(vmId))?.value
    },

    async allowStarts(vmId: string): Promise<void> {
      const { name } = vms.require(vmId)
      const subject = await subjectOf(vmId)
      const { lock } = subject ?? {}
      if (subject === undefined || lock === undefined || lock.status === 'lifted')
        throw new ApiError('illegal_state', `"${name}" is not locked by a failover.`)
      if (lock.status === 'superseded') await endReplication(vmId, lock)
      else if ((await ask(lock.siteId, [subject], true)).some(verdict => verdict !== 'none' && verdict !== 'stalled'))
        throw new ApiError(
          'illegal_state',
          `${siteName(context, lock.siteId)} has just taken "${name}" over. Check it there first.`,
        )
      await locks.delete(vmId)
      showLock(vmId, undefined)
      await setConnected(vmId, lock.nicIds, true)
    },

    problems: async () =>
      (await locks.listReadable()).flatMap(({ id, value }) => {
        const vm = vms.find(id)
        return (vm && lockProblem(vm, value, sites.find(value.siteId), Date.now())) ?? []
      }),
  }
}
