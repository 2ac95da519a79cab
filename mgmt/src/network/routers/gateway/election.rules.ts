/** Which host has the gateway of a router (ADR 81). Pure. */

export const TIMES = {
  tickMs: 250,
  renewMs: 2_000,
  /** A host that has missed two renewals gets neither gateways nor connections of load balancers. */
  suspectMs: 4_500,
  /** A gate closes this long after the last renewal began, at the latest. */
  openMs: 8_500,
  /** Others take over when they have not seen a renewal for this long. */
  takeOverMs: 10_000,
  /** A restarted service keeps its gateways for this long, while it finds out whether its networks work. */
  startMs: 30_000,
}

export interface Claim {
  readonly hostId: string
  /** There was no other host, so its gate is open without a time limit. Only its host may change the claim. */
  readonly isPermanent: boolean
}

/** A host that could have the gateway now. */
export interface Candidate {
  readonly id: string
  /** How many it has. */
  readonly gateways: number
}

export interface Election {
  readonly ownId: string
  readonly claim: Claim | undefined
  /** The lease of the claim's host has run out. */
  readonly hasExpired: boolean
  readonly candidates: readonly Candidate[]
  /** In descending order of preference. */
  readonly preferredIds: readonly (string | null | undefined)[]
  readonly isOnlyHost: boolean
  readonly isStarting: boolean
}

/** The claim that this host should write; undefined when it has nothing to change. */
export function nextClaim(election: Election): Claim | undefined {
  const { ownId, claim, hasExpired, candidates, preferredIds, isOnlyHost, isStarting } = election
  const isCandidate = (hostId: unknown) => candidates.some(({ id }) => id === hostId)
  const preferred = preferredIds.find(isCandidate)
  const best = preferred ?? candidates.toSorted((a, b) => a.gateways - b.gateways || a.id.localeCompare(b.id))[0]?.id
  const own = { hostId: ownId, isPermanent: isOnlyHost }
  if (claim?.hostId !== ownId) return best === ownId && (claim === undefined || hasExpired) ? own : undefined
  // A move ends connections, so an even spread is no reason for one.
  const successor = isCandidate(ownId) ? preferred : isStarting ? undefined : best
  if (successor && successor !== ownId) return { hostId: successor, isPermanent: false }
  return claim.isPermanent === isOnlyHost ? undefined : own
}
