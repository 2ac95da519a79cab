import type { Problem } from '../../../monitoring/alerts/problems.rules.ts'
import type { Site } from '../../../sites/site.schema.ts'
import type { START_LOCKS } from '../../../vms/vm.rules.ts'
import type { ReplicationConfig } from '../../replication/replication.schema.ts'
import type { Claim, StartLock } from '../plan.kind.ts'
import type { Copy, Holding } from './holder.kind.ts'

/** The one rule for two sites: a VM runs only at the holder of the highest claim that a site knows. */

/** Sites have no common ids, so a claim names its holder as the sender sees it. */
export type ToldClaim = Claim & { holder: 'sender' | 'receiver' | 'other' }
export type Lock = keyof typeof START_LOCKS

const COPIES_PER_SITE = 4
/** Keeps a faulty site from using up the epochs. */
const MAX_LEAP = 1_000
/** A planned failover that takes longer is probably stuck. */
const OVERDUE_MS = 30 * 60_000

export const identityOf = (vm: { id: string; config: { biosUuid?: string | undefined } }) => vm.config.biosUuid ?? vm.id

export const claimOf = (epoch: number, id: string): Claim => ({ epoch, id, isContested: false, startsVm: false })

export function settingsOf(config: ReplicationConfig): Holding['settings'] & object {
  const { intervalSeconds, maxLagSeconds, quiesce, bandwidthMiBps } = config
  return { intervalSeconds, maxLagSeconds, quiesce, bandwidthMiBps }
}

/** What was done to the VM at this site, which means nothing for another VM with its identity. */
export const UNTOUCHED = { handover: null, startUntil: null, nicIds: [], isDiscarded: false } satisfies Partial<Holding>

/** Epoch 0 is the time before a failover that was counted. Its claims are named after copies, so the newer one wins. */
export const firstHolding = (siteId: string | null, claimId: string): Holding => ({
  claim: claimOf(0, claimId),
  siteId,
  since: new Date(0).toISOString(),
  copies: [],
  settings: null,
  ...UNTOUCHED,
})

/** The id of an uncounted failover's claim sorts directly after that of its copy. */
export const afterCopy = (standbyId: string) => `${standbyId}+`

export function lockOf(holding: Holding | undefined): Lock | undefined {
  if (holding?.siteId) return 'superseded'
  return holding?.handover ? 'failing-over' : undefined
}

export const siteIdsOf = ({ copies }: Holding) => [...new Set(copies.map(copy => copy.siteId))]

/**
 * Replicating a VM to a site is consent to its failover, until that site has replicated it back. The newest copy is
 * chosen by its id, so that two sites never both take themselves for its target.
 */
export function hasSent({ copies }: Holding, siteId: string): boolean {
  const shared = copies.filter(copy => copy.siteId === siteId)
  return shared.some(({ id, isHere, isSpent }) => !isHere && (!isSpent || shared.every(other => other.id <= id)))
}

/** A known copy keeps its site, which may have been paired again. */
export function withCopy(holding: Holding, copy: Copy): Holding {
  const known = holding.copies.find(({ id }) => id === copy.id)
  if (known !== undefined && (!known.isSpent || holding.siteId !== null)) return holding
  const all = [...holding.copies.filter(each => each !== known), copy]
  const dropped = all.filter(({ siteId }) => siteId === copy.siteId).slice(0, -COPIES_PER_SITE)
  return { ...holding, copies: all.filter(each => !dropped.includes(each)) }
}

export const relinked = (holding: Holding, formerId: string, siteId: string): Holding => ({
  ...holding,
  siteId: holding.siteId === formerId ? siteId : holding.siteId,
  copies: holding.copies.map(copy => (copy.siteId === formerId ? { ...copy, siteId } : copy)),
})

/** Every change of the holder: a failover, an undo, or allowing starts. */
export function heldBy(holding: Holding, siteId: string | null, claim: Claim, at: Date): Holding {
  if (siteId === null && holding.siteId === null) return { ...holding, claim }
  const since = at.toISOString()
  const next = { ...holding, claim, siteId, since, startUntil: null, isDiscarded: false }
  if (siteId === null)
    return { ...next, handover: null, startUntil: claim.startsVm || holding.handover?.wasRunning ? since : null }
  const copies = holding.copies.map(copy =>
    copy.siteId === siteId && !copy.isHere ? { ...copy, isSpent: true } : copy,
  )
  return { ...next, copies }
}

export function tell({ claim, siteId }: Holding, to: string): ToldClaim {
  if (siteId === null) return { ...claim, holder: 'sender' }
  return { ...claim, holder: siteId === to ? 'receiver' : 'other' }
}

export const outranks = (a: Claim, b: Claim) => a.epoch > b.epoch || (a.epoch === b.epoch && a.id > b.id)

/**
 * The higher epoch wins. Two claims of one epoch were both forced while the sites were apart: the later one wins, so that
 * only one VM is on the network, and stays contested until an administrator takes the next epoch.
 */
export function merged(holding: Holding, told: Claim, holderId: string | null, at: Date): Holding {
  const own = holding.claim
  const { id, startsVm } = told
  const isRival = told.epoch === own.epoch && own.epoch > 0 && (id !== own.id || told.isContested)
  if (!outranks(told, own)) return isRival ? { ...holding, claim: { ...own, isContested: true } } : holding
  const epoch = Math.min(told.epoch, own.epoch + MAX_LEAP)
  return heldBy(holding, holderId, { epoch, id, startsVm, isContested: isRival || told.isContested }, at)
}

/** Takes the epoch after a claim that this site does not accept, and leaves the decision to an administrator. */
export function outbid(holding: Holding, told: Claim, id: string): Holding {
  const epoch = Math.min(told.epoch, holding.claim.epoch + MAX_LEAP) + 1
  return { ...holding, claim: { ...claimOf(epoch, id), isContested: true } }
}

/** A site that may not stop VMs here, and is not a target of this one, cannot take it off the network either. */
export const mayDisplace = (holding: Holding | undefined, site: Site | undefined): boolean =>
  site !== undefined &&
  (['administrator', 'operator'].includes(site.config.accepts.role ?? '') || (!!holding && hasSent(holding, site.id)))

/** A start lock is how older data has the holding of a source. It has no epoch, and only one copy. */
export function fromStartLock(lock: StartLock, shutdownMs: number): Holding {
  const { status, siteId, standbyId, attemptId, wasRunning, settings, nicIds, since } = lock
  const isSuperseded = status === 'superseded'
  const isLifted = status === 'lifted'
  return {
    ...(isSuperseded ? firstHolding(siteId, afterCopy(standbyId)) : firstHolding(null, standbyId)),
    copies: [{ id: standbyId, siteId, isHere: false, isSpent: status !== 'failing-over' }],
    handover: attemptId === null || isLifted ? null : { standbyId, attemptId, wasRunning },
    startUntil: isLifted && wasRunning ? new Date(Date.parse(since) + shutdownMs).toISOString() : null,
    settings,
    nicIds,
    since,
  }
}

/** The site that the VM has gone to or come from, or is replicated to. */
export const partnerOf = ({ siteId, handover, copies }: Holding): string | undefined =>
  siteId ?? (copies.find(({ id }) => id === handover?.standbyId) ?? copies.at(-1))?.siteId

export function holderProblem(
  { id, name }: { id: string; name: string },
  holding: Holding,
  site: Site | undefined,
  now: number,
): Problem | undefined {
  const there = site?.name ?? 'another site'
  const lock = lockOf(holding)
  const about = {
    kind: 'backup',
    subject: `${id} ${holding.claim.isContested ? 'contested' : lock}`,
    severity: 'critical',
    resource: { kind: 'vms', id, name },
    page: `/vms/${id}`,
  } as const
  if (holding.claim.isContested) {
    const [kept, locked] = lock === 'superseded' ? [`at ${there}`, 'here'] : ['here', `at ${there}`]
    const message = `Each VM may have writes that the other lacks. For now, the one ${kept} may run, and the one ${locked} is locked and disconnected. Allow starts of the one that you want to keep.`
    return { ...about, title: `Both this site and ${there} have taken ${name} over`, message }
  }
  if (lock === 'superseded') {
    const wasRunning = holding.nicIds.length > 0
    const effect = wasRunning
      ? 'It was still running here, so its network adapters were disconnected.'
      : 'It does not start here.'
    return {
      ...about,
      severity: wasRunning ? 'critical' : 'warning',
      title: `${name} has failed over to ${there}`,
      message: `${effect} Reverse the replication at ${there}, or delete this VM.`,
    }
  }
  const isStuck = site?.state.status !== 'connected' || now - Date.parse(holding.since) > OVERDUE_MS
  if (lock === undefined || !isStuck) return undefined
  const message = `It stays off until ${there} reports whether it has taken over. If it does not run there, allow starts on the page of the VM.`
  return { ...about, title: `The failover of ${name} is undecided`, message }
}
