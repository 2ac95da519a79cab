import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { Core, Service } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import type { Revised } from '../../core/kinds/record-store.ts'
import { pollUntil } from '../../core/lib/retry.ts'
import type { Worker } from '../../core/workers/workers.ts'
import type { FailoverSettings, FailoverState, Lease } from '../../model/members/failover.schema.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { RegistrationPort } from '../../storage/fencing/fence.port.ts'
import type { PoolAccessPort } from '../../storage/storage.port.ts'
import type { Cluster } from '../cluster.schema.ts'
import { type Member, memberStore } from '../membership/member.store.ts'
import type { BmcDriver } from './bmc/bmc.driver.ts'
import { createPowerFencing } from './bmc/power-fencing.ts'
import { createDistribution } from './distribution.ts'
import { failedHosts, type Times, type Watch, watchLeases, wouldPause } from './failover.rules.ts'
import { failoverStore, type StoredLease } from './failover.store.ts'
import type { GuardDriver } from './guard/guard.driver.ts'
import type { LostStorageParts } from './lost-storage/lost-storage.context.ts'
import { createLostStorage } from './lost-storage/lost-storage.ts'
import { createOutlook } from './outlook.ts'
import { createPlannedDowntime } from './planned-downtime.ts'
import type { ProtectionPort, ProtectionStatusPort, Stranded, SuspensionPort } from './protection.port.ts'
import { createProtections } from './protection.ts'
import { hostReports } from './report.rules.ts'
import { createSelfFencing } from './self-fencing.ts'
import { coverageOf } from './storage/coverage.ts'
import { createRegistrations } from './storage/registration.ts'
import { createRevocation } from './storage/revocation.ts'
import type { FencedStorage, StorageFencingContext } from './storage/storage-fencing.context.ts'

/** Time for the last renewal of a service that stops. */
const LAST_MS = 3_000
/** The same when the host shuts down, and the others may have to suspend self-fencing first. */
const SHUTDOWN_MS = 15_000
/** VMs change several times when they start. */
const SOON_MS = 500
const POLL_MS = 100
/** How long after high availability was enabled a start waits for the first lease, instead of being refused. */
const FIRST_LEASE_MS = 15_000
/** How long a change of the network waits until the hosts have suspended failover. */
const SUSPEND_MS = 15_000

export interface FailoverService
  extends Service,
    ProtectionPort,
    ProtectionStatusPort,
    SuspensionPort,
    RegistrationPort {
  get(): Promise<FailoverState>
  /** Why this host cannot fence itself, while high availability is enabled. */
  fencingProblem(): string | undefined
  /** What happens to the protected VMs of this host, while they have lost their storage. */
  storageProblem(): string | undefined
  isFenced(hostId: string): boolean
  /** Of the failovers that this host carries out. */
  stranded(): Stranded[]
  /** Throws `illegal_state` on a host without a cluster. */
  set(settings: FailoverSettings): Promise<FailoverState>
}

/** High availability: VMs of failed hosts start on others. */
export function createFailoverService(
  parent: Core,
  options: {
    cluster(): Promise<Cluster>
    guard: GuardDriver
    bmc: BmcDriver
    storage: FencedStorage & PoolAccessPort
    /** Whether the service of another host responds before `signal` is aborted. */
    responds(hostId: string, signal: AbortSignal): Promise<boolean>
    /** Whether it did at the last attempt. */
    isInContact(hostId: string): boolean
    times: Times
    vms: LostStorageParts['vms']
    generation(): number | undefined
    etcdCluster(): string | undefined
    isHostStopping(): Promise<boolean>
  },
): FailoverService {
  const { guard, times, vms } = options
  const workers = parent.workers.group()
  const core = { ...parent, workers }
  const { signal } = workers
  const store = failoverStore(core.store)
  const records = memberStore(core.store)
  const generation = () => options.generation() ?? 0
  const isMember = () => options.generation() !== undefined
  const changed = (vmId: string) => core.events.resource('vms', vmId, 'updated')
  const protections = createProtections(changed)
  const parts = { core, store, times, vms, generation }
  let members: readonly Member[] = []
  const readMembers = async () => {
    members = await records.list()
    return members
  }
  const downtime = createPlannedDowntime({
    core,
    store,
    wouldPause: lease => wouldPause(lease, watch, guard.now(), times),
  })
  let isShuttingDown = false
  /** Why this host has asked not to be fenced. */
  let suspension: string | undefined
  const fencing = createSelfFencing({
    ...parts,
    guard,
    protections,
    members: readMembers,
    etcdCluster: options.etcdCluster,
    whySuspended: async () => suspension ?? (await downtime.whySuspended()),
    // To the others, a host that may cut itself off for a while is one that reboots.
    isShuttingDown: () => isShuttingDown || suspension !== undefined,
    bmcId: () => powerFencing.ownBmcId(),
    hasStorageFence: async vmIds => (await coverageOf(context, core.hostId, vmIds)) !== undefined,
  })
  const nameOf = (hostId: string) => members.find(({ id }) => id === hostId)?.name
  const distribution = createDistribution({ ...parts, nameOf, signal })

  /** Undefined until it was read. */
  let enabled: boolean | undefined
  let enabledAt = Number.NEGATIVE_INFINITY
  let response: FailoverSettings['lostStorage']
  const isOn = () => enabled !== false && isMember()
  /** Otherwise the workers wait until a setting changes. */
  const isNeeded = () => enabled !== false || isMember()
  const leases = new Map<string, StoredLease>()
  let watch: Watch = new Map()
  let heldLease = false
  let ticker: Worker | undefined
  let reviewer: Worker | undefined
  let reviewing: Promise<number> | undefined

  const observe = () => ({ hostId: core.hostId, now: guard.now() })
  const context: StorageFencingContext = {
    core,
    times,
    signal,
    storage: options.storage,
    watch: () => powerFencing.watch(),
    observer: observe,
    leaseOf: hostId => leases.get(hostId),
    members: () => members,
    hasVmsToTakeOver(hostId) {
      const lease = leases.get(hostId)?.lease
      return (
        lease?.yields === true && lease.generation === generation() && vms().stillOn(hostId, lease.vmIds).length > 0
      )
    },
    isPlannedDown: downtime.includes,
    responds: options.responds,
  }
  const powerFencing = createPowerFencing({ ...context, driver: options.bmc })
  const revocation = createRevocation(context)
  const registrations = createRegistrations(context)
  const lostStorage = createLostStorage({
    ...parts,
    guard,
    fencing,
    protections,
    storage: options.storage,
    response: () => (enabled && isMember() ? (response ?? 'conservative') : 'disabled'),
    members: () => members,
    watch: () => watch,
    isInContact: options.isInContact,
  })
  const storageProblem = () => lostStorage.statusOf(core.hostId)

  const outlook = createOutlook({
    ...options,
    core,
    protections,
    changed,
    lease: () => leases.get(core.hostId),
    isEnabled: () => enabled === true && isMember(),
  })
  let updateOutlook = () => {}

  const noteLease = (hostId: string, found: Revised<Lease> | undefined) => {
    if (hostId === core.hostId && found?.value.problem !== leases.get(hostId)?.lease.problem) updateOutlook()
    if (found === undefined) leases.delete(hostId)
    else leases.set(hostId, { lease: found.value, revision: found.revision })
    if (hostId !== core.hostId) return
    try {
      fencing.noteLease(found?.value)
    } catch (error) {
      core.log.warn({ err: error }, 'the fencing guard is not receiving heartbeats')
    }
  }
  const surroundings = { isInContact: options.isInContact, isWitness: core.roles.isWitness }
  let paused: ReadonlySet<string> = new Set()
  const notePaused = (vmIds: readonly string[] = []) => {
    const before = paused
    paused = new Set(vmIds)
    for (const id of paused.symmetricDifference(before)) changed(id)
  }
  const tick = () => {
    notePaused(isOn() ? guard.state().paused : [])
    if (!isOn()) {
      watch = new Map()
      heldLease = false
      return powerFencing.check([])
    }
    const observer = observe()
    const seen = [...leases.values()].map(({ lease }) => lease)
    watch = watchLeases(watch, observer, seen, times)
    // The members are known after the first review.
    if (members.length > 0)
      distribution.check(failedHosts(watch, observer, times, surroundings).flatMap(id => leases.get(id) ?? []))
    powerFencing.check(seen)
    revocation.check()
    const holdsLease = fencing.holdsLease()
    // Autostart waits for this.
    if (holdsLease && !heldLease) core.events.resource('hosts', core.hostId, 'updated')
    heldLease = holdsLease
  }

  /** Resolves with the time until the next review. */
  const review = async (): Promise<number> => {
    // A reservation also applies while high availability is disabled.
    const hasPools = await registrations.check()
    lostStorage.check()
    // VMs that were killed for their storage are recovered under the lease.
    if (isOn() || (isMember() && storageProblem() !== undefined))
      return await fencing.review().then(() => times.reviewMs)
    protections.forget()
    if (!(await fencing.withdraw())) return times.renewMs / 2
    return hasPools || isNeeded() ? times.reviewMs : Number.POSITIVE_INFINITY
  }
  /** Does not wait for a retry. The worker reports a failure. */
  const reviewNow = () => void reviewer?.run().catch(() => {})

  const startWorkers = () => {
    updateOutlook = outlook.start()
    ticker = workers.add('ha-watch', {
      title: 'Watching the leases of hosts',
      everyMs: times.tickMs,
      pauseMs: times.tickMs,
      keepsRate: true,
      run({ again }) {
        tick()
        if (!isNeeded()) again(Number.POSITIVE_INFINITY)
      },
    })
    reviewer = workers.add('ha-lease', {
      title: 'Updating the lease of this host',
      everyMs: times.reviewMs,
      retryMs: times.renewMs / 2,
      maxRetryMs: times.renewMs / 2,
      atOnce: true,
      // `close` waits for it, but only for a time.
      mayHang: true,
      async run({ again }) {
        reviewing = review()
        again(await reviewing)
      },
    })
    workers.add('ha-vms', {
      title: 'Reporting the protected VMs of this host',
      on: ['vms', 'snapshots', 'volumes', 'pools', 'images', 'networks'],
      when: () => enabled === true && isMember(),
      async run() {
        await delay(SOON_MS, undefined, { signal, ref: false })
        await protections.update(fencing.ownVms() ?? [])
        if (fencing.isOutdated()) reviewNow()
      },
    })
  }

  const protectionOf: ProtectionPort['protectionOf'] = vmId => {
    const reason = enabled && isMember() ? protections.of(vmId) : undefined
    return reason === undefined ? undefined : { protected: reason === null, reason }
  }

  const get = async (): Promise<FailoverState> => {
    const settings = await store.settings()
    if (!settings.enabled) return { ...settings, hosts: [] }
    const leases = (await store.leases()).map(({ lease }) => ({
      ...lease,
      problem: lease.problem ?? lostStorage.statusOf(lease.hostId) ?? null,
    }))
    const { members } = await options.cluster()
    const countOn = (hostId: string, vmIds: readonly string[]) => vms().stillOn(hostId, vmIds).length
    return { ...settings, hosts: hostReports(members, leases, countOn, times, powerFencing.bmcOf) }
  }

  return {
    get,
    storageProblem,
    stranded: distribution.stranded,
    isFenced: hostId => leases.get(hostId)?.lease.fenced === true,
    isPaused: vmId => paused.has(vmId),
    register: registrations.register,
    fencingProblem: () => (isOn() && !core.roles.isWitness(core.hostId) ? fencing.guardProblem() : undefined),
    async set(settings) {
      if (!isMember()) throw new ApiError('illegal_state', 'This host is not in a cluster yet.')
      await store.put({ ...(await store.settings()), ...settings })
      return await get()
    },

    activeGeneration: () => (enabled ? options.generation() : undefined),
    protectionOf,
    statusOf(vmId) {
      const protection = protectionOf(vmId)
      const reason = protection?.protected ? outlook.reasonOf(vmId) : undefined
      return reason === undefined ? protection : { protected: false, reason, eligible: true }
    },
    async suspendFailover(during) {
      const resume = () => {
        suspension = undefined
        reviewNow()
      }
      // Without a lease there is nothing to keep, and the change may be the repair.
      if (!isOn() || !fencing.holdsLease()) return () => {}
      suspension = `Failover is suspended during ${during}. Its VMs keep running if it is cut off.`
      const late = AbortSignal.any([signal, AbortSignal.timeout(SUSPEND_MS)])
      const isKnown = async () =>
        (await store.lease(core.hostId))?.shuttingDown === true && (await fencing.isPublished())
      try {
        reviewNow()
        await pollUntil(isKnown, { everyMs: POLL_MS, signal: late })
        await downtime.untilOthersSuspend(late)
      } catch (cause) {
        resume()
        throw new ApiError('unavailable', 'the cluster has not suspended failover for it', { cause })
      }
      return resume
    },
    async whyNotHere(vmId) {
      if (await lostStorage.isEvicted(vmId))
        return 'Its host has lost access to its storage, so high availability is restarting it on another host.'
      const isOnlyHere = typeof protections.of(vmId) === 'string'
      if (!isOn() || (isOnlyHere && !(await fencing.covers(vmId)))) return undefined
      const forMs = enabledAt + FIRST_LEASE_MS - guard.now()
      if (forMs > 0) await pollUntil(fencing.holdsLease, { everyMs: POLL_MS, forMs, signal })
      if (!fencing.holdsLease())
        return 'It is protected by high availability, and may have been restarted on another host. It can start here when quorum is restored.'
      const hostId = (await readKind(core.store, vmKind).header(vmId))?.hostId
      const isOwn = hostId === undefined || core.owns({ hostId })
      return isOwn ? undefined : 'It has failed over to another host.'
    },

    async start() {
      const note = (settings: FailoverSettings) => {
        if (enabled === false && settings.enabled) enabledAt = guard.now()
        enabled = settings.enabled
        response = settings.lostStorage
        ticker?.wake()
        reviewNow()
      }
      enabled = (await store.settings()).enabled
      await store.followSettings(note, { signal, log: core.log })
      await lostStorage.start()
      await store.followLeases(noteLease, { signal, log: core.log })
      await downtime.watch(reviewNow, signal)
      await powerFencing.start(reviewNow)
      await registrations.follow(reviewNow)
      startWorkers()
    },
    async close() {
      await workers.close()
      isShuttingDown = enabled === true && isMember() && (await options.isHostStopping().catch(() => false))
      const late = AbortSignal.timeout(isShuttingDown ? SHUTDOWN_MS : LAST_MS)
      const last = async () => {
        await reviewing?.catch(() => {})
        // A host that was shut down has no VMs that others should start.
        if (!isOn()) return
        await fencing.review()
        await pollUntil(fencing.isPublished, { everyMs: POLL_MS, signal: late })
        if (!isShuttingDown) return
        await downtime
          .untilOthersSuspend(late)
          .catch(error => core.log.warn({ err: error }, 'other hosts have not suspended self-fencing'))
      }
      await Promise.race([last().catch(() => {}), once(late, 'abort')])
      await guard.close()
    },
  }
}
