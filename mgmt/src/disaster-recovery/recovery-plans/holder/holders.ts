import { ApiError } from '../../../core/api/errors.ts'
import { newId } from '../../../core/lib/id.ts'
import { pollUntil } from '../../../core/lib/retry.ts'
import type { SiteGate } from '../../../vms/recoverable/recoverable.port.ts'
import { START_LOCKS } from '../../../vms/vm.rules.ts'
import type { StoredStandby } from '../../standby/standby.kind.ts'
import { SOURCE } from '../operations.ts'
import { type PlanContext, siteName } from '../plan.context.ts'
import type { Claim } from '../plan.kind.ts'
import type { HolderPort } from '../recovery.port.ts'
import { trackCopies, withReceived } from './copies.ts'
import { createEnforcer, SOON_MS } from './enforcer.ts'
import { type Answer, createExchange } from './exchange.ts'
import type { Holding } from './holder.kind.ts'
import {
  claimOf,
  heldBy,
  holderProblem,
  identityOf,
  type Lock,
  lockOf,
  merged,
  partnerOf,
  siteIdsOf,
  UNTOUCHED,
} from './holder.rules.ts'
import { holderStore } from './holder.store.ts'

/** After its start, a host waits this long for the other sites of a VM. A lost site must not keep production off. */
export const TARGET_WAIT_MS = 120_000
const NOTIFY_MS = 5_000

export type Holders = ReturnType<typeof createHolders>

const refusal = (message: string) => new ApiError('illegal_state', message)
const nextClaim = (holding: Holding) => claimOf(holding.claim.epoch + 1, newId())

/** Decides whether this site may run a VM that other sites have copies of, and changes that (adr/0196). */
export function createHolders(context: PlanContext) {
  const { core, sites, vms } = context
  const store = holderStore(context)
  const copies = trackCopies(context, store)
  const enforcer = createEnforcer(context, store, async vmId => (await judge(vmId)) === 'free')
  const exchange = createExchange(context, store, copies, enforcer)
  let started = { at: Number.POSITIVE_INFINITY, time: '' }

  const identityOfVm = (vmId: string) => identityOf(vms.require(vmId))
  const holdingOf = (vmId: string) => store.get(identityOfVm(vmId))
  const change: typeof store.change = async (identity, how) => {
    const holding = await store.change(identity, how)
    await enforcer.show(identity)
    return holding
  }

  const stillRunsAt = ({ siteId }: Answer) =>
    refusal(
      `The VM is still running at ${siteName(context, siteId)}, with the same addresses. Shut it down there first.`,
    )

  /** Who takes a VM asks first. Only a site that responds can refuse; a person overrules a silent one. */
  const requireRelease = (answers: readonly Answer[]) => {
    const objector = answers.find(({ isLive, yields }) => isLive && !yields)
    if (objector !== undefined) throw stillRunsAt(objector)
  }

  /** `unknown` while it is too early to give up on a silent site. */
  const judge = async (vmId: string): Promise<Lock | Answer | 'free' | 'unknown'> => {
    const identity = identityOfVm(vmId)
    const known = await store.get(identity)
    const answers = known === undefined || lockOf(known) ? [] : await exchange.consult(identity)
    const holding = known && (await store.get(identity))
    if (holding === undefined) return 'free'
    // A VM that a target has restored from a backup has the same identity, but no right to keep this one off.
    const isSourceOf = (siteId: string) => holding.copies.some(copy => copy.isHere && copy.siteId === siteId)
    const rival = answers.find(({ isLive, vmId, siteId }) => isLive && (vmId !== null || isSourceOf(siteId)))
    const isAwaited = (siteId: string) => sites.find(siteId) && !exchange.hasHeard(siteId)
    const isEarly = performance.now() - started.at <= TARGET_WAIT_MS && holding.since < started.time
    return lockOf(holding) ?? rival ?? (isEarly && siteIdsOf(holding).some(isAwaited) ? 'unknown' : 'free')
  }

  const gate: SiteGate = {
    async mayAutostart(vmId) {
      const result = await judge(vmId)
      if (result === 'superseded') return 'never'
      return result === 'free' ? 'now' : 'later'
    },
    async confirmStart(vmId) {
      const known = () => judge(vmId).then(result => result !== 'unknown' && result)
      const result = await pollUntil(known, { everyMs: SOON_MS, signal: core.workers.signal })
      if (result === undefined || result === 'free') return
      throw typeof result === 'string' ? refusal(START_LOCKS[result]) : stillRunsAt(result)
    },
  }

  const port: HolderPort = {
    lockOf: async vm => lockOf(await store.get(identityOf(vm))),

    async prepareClaim(identity: string, { id, config }: StoredStandby): Promise<Claim | undefined> {
      const siteId = config.replication?.siteId
      // Any other standby becomes a copy, or replaces a VM of this site, if its identity is in use here.
      if (!siteId && store.vmsOf(identity).length > 0) return undefined
      await change(identity, holding => {
        const noted = siteId ? withReceived(holding, id, siteId) : holding
        return noted && { ...noted, ...UNTOUCHED }
      })
      requireRelease(await exchange.consult(identity, { standbyId: id }))
      const holding = await store.get(identity)
      return holding && nextClaim(holding)
    },

    async claim(vmId, claim) {
      await change(
        identityOfVm(vmId),
        holding => holding && merged(holding, claim ?? nextClaim(holding), null, new Date()),
      )
    },

    async announce(vmId, { id: standbyId, config }) {
      const siteId = config.replication?.siteId
      const answers = await exchange.consult(identityOfVm(vmId))
      if (!siteId || answers.some(answer => answer.siteId === siteId && answer.isCounted)) return
      // A source without epochs asks for its verdict. One that is silent does that later.
      await sites
        .call(siteId, SOURCE.review, { vmId: config.sourceVmId, standbyId }, { timeoutMs: NOTIFY_MS })
        .catch(error => {
          if (!(error instanceof ApiError) || !['unavailable', 'not_found'].includes(error.code)) throw error
        })
    },
  }

  return {
    port: { ...gate, ...port },
    holdingOf,
    noteSent: copies.noteSent,
    consult: (vmId: string) => exchange.consult(identityOfVm(vmId)),

    async start() {
      started = { at: performance.now(), time: new Date().toISOString() }
      const options = { signal: core.workers.signal, log: core.log }
      const changed = (identity: string) => {
        enforcer.wake(identity)
        exchange.announce(identity)
      }
      enforcer.followVms()
      await store.records.follow(changed, options)
      await store.locks.follow(vmId => changed(identityOf(vms.find(vmId) ?? { id: vmId, config: {} })), options)
      await copies.start()
    },

    /** Keeps a VM off for a planned failover. The caller has its task lock, so no start is under way. */
    async handOver(vmId: string, siteId: string, attempt: { standbyId: string; attemptId: string }): Promise<void> {
      const isOn = !(await vms.isOffNow(vmId))
      await change(identityOfVm(vmId), holding => {
        if (holding === undefined || (holding.siteId ?? siteId) !== siteId) throw refusal(START_LOCKS.superseded)
        const isOwed = holding.siteId === null && (holding.handover?.wasRunning ?? holding.startUntil !== null)
        const handover = { ...attempt, wasRunning: isOn || isOwed }
        return { ...holding, handover, startUntil: null, since: new Date().toISOString() }
      })
    },

    /** Asks the other sites now, and acts on what they tell. Returns the lock that remains. */
    async review(vmId: string, { abandon = false } = {}): Promise<{ status: Lock } | undefined> {
      const identity = identityOfVm(vmId)
      await exchange.consult(identity, { abandon })
      await enforcer.run(identity)
      const status = lockOf(await store.get(identity))
      return status && { status }
    },

    /** Takes the next epoch for a VM that is locked or contested. */
    async allowStarts(vmId: string): Promise<void> {
      const { name } = vms.require(vmId)
      const identity = identityOfVm(vmId)
      const before = await store.get(identity)
      if (!lockOf(before) && !before?.claim.isContested) throw refusal(`"${name}" is not locked by a failover.`)
      const answers = await exchange.consult(identity, { abandon: true })
      const { siteId: holderId = null } = (await store.get(identity)) ?? {}
      const taker = answers.find(({ isTakingOver, siteId }) => isTakingOver || siteId === holderId)
      if (taker !== undefined && lockOf(before) === 'failing-over')
        throw refusal(`${siteName(context, taker.siteId)} has just taken "${name}" over. Check it there first.`)
      requireRelease(answers)
      // It ends the replication whose standby has failed over.
      if (holderId !== null) await enforcer.run(identity)
      await change(
        identity,
        holding =>
          holding && {
            ...heldBy(holding, null, nextClaim(holding), new Date()),
            handover: null,
            startUntil: null,
            since: new Date().toISOString(),
          },
      )
      await exchange.consult(identity)
      await enforcer.run(identity)
    },

    /** Gives a site the next epoch, unless it holds the VM already, and locks the VM here. */
    async giveBack(
      vmId: string,
      siteId: string,
      { isDiscarded }: Pick<Holding, 'isDiscarded'>,
    ): Promise<Claim | undefined> {
      const identity = identityOfVm(vmId)
      const startsVm = !(await vms.isOffNow(vmId))
      const holding = await change(identity, now => {
        if (now === undefined || lockOf(now) === 'failing-over' || (now.siteId ?? siteId) !== siteId)
          throw refusal('Another failover of the VM has begun since.')
        const claim = { ...nextClaim(now), startsVm }
        return { ...(now.siteId === null ? heldBy(now, siteId, claim, new Date()) : now), isDiscarded }
      })
      await enforcer.run(identity)
      return holding?.claim
    },

    async problems() {
      const holdings = await store.all()
      if (holdings.size === 0) return []
      return [...vms.all()].flatMap(vm => {
        const holding = vm.phase === 'ready' ? holdings.get(identityOf(vm)) : undefined
        return (holding && holderProblem(vm, holding, sites.find(partnerOf(holding) ?? ''), Date.now())) ?? []
      })
    },
  }
}
