import { ApiError } from '../../../core/api/errors.ts'
import { withDeadline } from '../../../core/lib/deadline.ts'
import { newId } from '../../../core/lib/id.ts'
import { together } from '../../../core/lib/together.ts'
import type { SiteOperation } from '../../../sites/sites.port.ts'
import { HOLDER, MAX_CLAIMS, TARGET } from '../operations.ts'
import type { PlanContext } from '../plan.context.ts'
import type { Copies } from './copies.ts'
import { type Enforcer, SOON_MS } from './enforcer.ts'
import type { Holding } from './holder.kind.ts'
import {
  afterCopy,
  claimOf,
  firstHolding,
  hasSent,
  heldBy,
  identityOf,
  lockOf,
  mayDisplace,
  merged,
  outbid,
  outranks,
  siteIdsOf,
  type ToldClaim,
  tell,
  withCopy,
} from './holder.rules.ts'
import type { HolderStore } from './holder.store.ts'

const ASK_MS = 5_000
/** A silent site is overruled, so one that is only busy gets longer than its link needs to notice silence. */
const CONNECTED_MS = 30_000
/** Shorter, so that a site which cannot disconnect its VM is not taken for a silent one. */
const ENFORCE_MS = 3_000
const REVIEW_MS = 30_000
/** What a site responds that is older than epochs. */
const UNCOUNTED = { countsEpochs: false, claim: null, claims: [], vmId: null, isLive: false, yields: false }

export type Exchange = ReturnType<typeof createExchange>
export type Answer = Awaited<ReturnType<Exchange['consult']>>[number]

/** Sites tell each other their claims: on connecting, after each change, every 30 s, and before each start. */
export function createExchange(context: PlanContext, store: HolderStore, copies: Copies, enforcer: Enforcer) {
  const { core, sites, vms } = context
  const { workers } = core
  const heardSiteIds = new Set<string>()
  const changed = new Set<string>()

  /** Undefined for a silent site, and null for one that does not know the operation. */
  const ask = async <Request, Response>(
    siteId: string,
    operation: SiteOperation<Request, Response>,
    request: Request,
  ) => {
    const timeoutMs = sites.find(siteId)?.state.status === 'connected' ? CONNECTED_MS : ASK_MS
    const response = await sites
      .call(siteId, operation, request, { timeoutMs, signal: workers.signal })
      .catch(error =>
        error instanceof ApiError && error.message.includes(`support ${operation.name}`) ? null : undefined,
      )
    if (response !== undefined) heardSiteIds.add(siteId)
    return response
  }

  const isAnyLive = async (identity: string) =>
    (await Promise.all(store.vmsOf(identity).map(vm => (core.owns(vm) ? enforcer.isLive(vm) : false)))).includes(true)

  /** Returns what this site tells the other from then on; null if that site has no say. */
  const hear = async (identity: string, told: ToldClaim | null, siteId: string): Promise<ToldClaim | null> => {
    const before = await store.get(identity)
    if (before === undefined || !siteIdsOf(before).includes(siteId)) return null
    if (told === null || (!outranks(told, before.claim) && merged(before, told, null, new Date()) === before))
      return tell(before, siteId)
    const holderId = told.holder === 'receiver' ? null : siteId
    const isUnwelcome = holderId !== null && before.siteId === null && !mayDisplace(before, sites.find(siteId))
    // Only the host of the VM knows whether it runs, and that host asks by itself.
    if (isUnwelcome && store.vmsOf(identity).some(vm => !core.owns(vm))) return tell(before, siteId)
    const resists = isUnwelcome && (await isAnyLive(identity))
    const after = await store.change(identity, now => {
      if (now === undefined) return undefined
      return resists && now.siteId === null && outranks(told, now.claim)
        ? outbid(now, told, newId())
        : merged(now, told, holderId, new Date())
    })
    await enforcer.show(identity)
    return tell(after ?? before, siteId)
  }

  /**
   * Asks a target how the failovers of its standby VMs have ended. One that counts epochs has told that with its claims,
   * except for a planned failover that it has abandoned. Returns the identities whose failover is still under way.
   */
  const askVerdicts = async (siteId: string, holdings: [string, Holding][], isCounted: boolean, abandon = false) => {
    const questions = holdings.flatMap(([identity, { handover, copies }]) =>
      copies
        .filter(copy => copy.siteId === siteId && !copy.isHere && !copy.isSpent)
        .filter(({ id }) => !isCounted || id === handover?.standbyId)
        .map(({ id }) => ({ identity, id, attemptId: id === handover?.standbyId ? handover.attemptId : undefined })),
    )
    const request = { standbyIds: questions.map(({ id }) => id), abandon }
    const { verdicts = [] } = (questions.length > 0 && (await ask(siteId, TARGET.verdicts, request))) || {}
    for (const [at, { identity, id, attemptId }] of questions.entries()) {
      const verdict = verdicts[at]
      if (verdict === 'superseded' && !isCounted)
        await store.change(identity, now => {
          if (!now?.copies.some(copy => copy.id === id && !copy.isSpent)) return undefined
          return heldBy(now, siteId, claimOf(now.claim.epoch + 1, afterCopy(id)), new Date())
        })
      // A handover that began after the question belongs to a later attempt.
      else if (verdict === 'none' && attemptId !== undefined)
        await store.change(identity, now => {
          if (now?.handover?.attemptId !== attemptId) return undefined
          const isOwed = now.handover.wasRunning && now.siteId === null
          const startUntil = isOwed ? new Date(Date.now() + vms.control.shutdownMs).toISOString() : null
          return { ...now, handover: null, startUntil }
        })
    }
    // When that site is updated, it begins at epoch 0, and its failovers must not lose against epochs that it never saw.
    for (const [identity, holding] of isCounted ? [] : holdings)
      if (holding.claim.epoch > 0 && siteIdsOf(holding).length === 1)
        await store.change(identity, now => now && { ...now, claim: { ...now.claim, epoch: 0 } })
    return questions.flatMap(({ identity }, at) =>
      ['pending', 'superseded'].includes(verdicts[at] ?? '') ? identity : [],
    )
  }

  const exchangeWith = async (siteId: string, holdings: [string, Holding][]) => {
    const claims = holdings.map(([identity, holding]) => ({ identity, claim: tell(holding, siteId) }))
    const response = await ask(siteId, HOLDER.exchange, { claims })
    if (response === undefined) return
    const { countsEpochs, claims: told } = response ?? UNCOUNTED
    for (const [at, [identity]] of holdings.entries()) await hear(identity, told[at] ?? null, siteId)
    await askVerdicts(siteId, holdings, countsEpochs)
  }

  const reviewer = workers.add('failover-verdicts', {
    title: 'Asking other sites which of them holds a VM',
    on: ['sites'],
    pauseMs: 500,
    async run({ again }) {
      if (sites.list().length === 0) return
      // The host of a VM speaks for it. Without a VM, only news is passed on, to the other sites that have copies.
      const news = new Set(changed)
      changed.clear()
      const ownIds = new Set([...vms.all()].filter(core.owns).map(identityOf))
      const holdings = [...(await store.all())].filter(([id]) => ownIds.has(id) || news.has(id))
      await copies.introduce(
        holdings.map(([, holding]) => holding),
        ASK_MS,
      )
      const withSite = async ({ id }: { id: string }) => {
        const shared = holdings.filter(([, holding]) => siteIdsOf(holding).includes(id))
        while (shared.length > 0) await exchangeWith(id, shared.splice(0, MAX_CLAIMS))
      }
      await together(sites.list().map(withSite))
      again(holdings.some(([, holding]) => lockOf(holding) === 'failing-over') ? SOON_MS : REVIEW_MS)
    },
  })

  sites.handle(HOLDER.exchange, async ({ claims }, { siteId }) => {
    const told: (ToldClaim | null)[] = []
    for (const { identity, claim } of claims) told.push(siteId === null ? null : await hear(identity, claim, siteId))
    return { countsEpochs: true, claims: told }
  })

  sites.handle(
    HOLDER.settle,
    async ({ identity, claim: told, standbyId }, caller) => {
      const siteId = caller.siteId ?? ''
      const site = sites.find(siteId)
      const [vm] = store.vmsOf(identity).filter(({ phase }) => phase === 'ready')
      const isCounted = told !== null
      if (vm !== undefined && isCounted) await copies.noteSent(vm.id)
      // A replication that was deleted before holdings were recorded has left no trace here.
      if (vm !== undefined && isCounted && standbyId !== null && mayDisplace(undefined, site))
        await store.change(identity, now => {
          if (now !== undefined && siteIdsOf(now).includes(siteId)) return undefined
          return withCopy(now ?? firstHolding(null, standbyId), {
            id: standbyId,
            siteId,
            isHere: false,
            isSpent: false,
          })
        })
      const claim = await hear(identity, told, siteId)
      const holding = await store.get(identity)
      if (holding?.siteId) await withDeadline(enforcer.run(identity), ENFORCE_MS, 'It is busy.').catch(() => {})
      const isKnown = holding !== undefined && siteIdsOf(holding).includes(siteId)
      return {
        countsEpochs: true,
        claim,
        vmId: (isKnown && vm?.id) || null,
        isLive: await isAnyLive(identity),
        yields: isKnown && (isCounted ? mayDisplace(holding, site) : standbyId !== null && hasSent(holding, siteId)),
      }
    },
    { hostOf: ({ identity }) => store.vmsOf(identity)[0]?.hostId },
  )

  return {
    hasHeard: (siteId: string) => heardSiteIds.has(siteId),

    /** Tells the other sites soon. */
    announce(identity: string): void {
      changed.add(identity)
      reviewer.wake()
    },

    /**
     * Exchanges one claim now, and waits until a site that has lost the VM has disconnected its own. Returns the responses
     * of the sites that are not silent. `standbyId` is the copy that is about to fail over.
     */
    async consult(identity: string, { standbyId = null as string | null, abandon = false } = {}) {
      const known = await store.get(identity)
      if (known !== undefined) await copies.introduce([known], ASK_MS)
      const holding = await store.get(identity)
      if (holding === undefined) return []
      const withSite = async (siteId: string) => {
        const claim = tell(holding, siteId)
        const isItsCopy = holding.copies.some(copy => copy.id === standbyId && copy.siteId === siteId)
        const response = await ask(siteId, HOLDER.settle, { identity, claim, standbyId: isItsCopy ? standbyId : null })
        if (response === undefined) return []
        const answer = response ?? UNCOUNTED
        const isCounted = answer.countsEpochs
        await hear(identity, answer.claim, siteId)
        const pending = await askVerdicts(siteId, [[identity, holding]], isCounted, abandon)
        return [{ ...answer, siteId, isCounted, isTakingOver: pending.length > 0 }]
      }
      const answers = await together(siteIdsOf(holding).map(withSite))
      await enforcer.show(identity)
      return answers.flat()
    },
  }
}
