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
  /** The host of each network adapter behind the router, without hosts that are not responding. */
  readonly vmHostIds: readonly string[]
  /** Undefined until the first host has tested its tunnel to the second. */
  reaches(hostId: string, otherId: string): boolean | undefined
  zoneOf?(hostId: string): string | undefined
  readonly isOnlyHost: boolean
  readonly isStarting: boolean
}

/** `reaches` for what these hosts report. One that reports no tunnels is trusted. */
export function reachOf(reports: readonly { id: string; value: { tunnels?: Record<string, boolean> | undefined } }[]) {
  const tunnelsOf = (hostId: string) => reports.find(({ id }) => id === hostId)?.value.tunnels
  return (hostId: string, otherId: string): boolean | undefined => {
    const own = tunnelsOf(hostId)
    if (hostId === otherId) return true
    if (tunnelsOf(otherId)?.[hostId] === false) return false
    return own === undefined || own[otherId]
  }
}

/** A working gateway only moves to a host that is known to reach more VMs, or all of the same. */
function isSafeMove({ ownId, vmHostIds, reaches }: Election, successor: string): boolean {
  const current = vmHostIds.filter(id => reaches(ownId, id) !== false)
  const proven = vmHostIds.filter(id => reaches(successor, id) === true)
  return proven.length > current.length || current.every(id => proven.includes(id))
}

/** How well the zone of a host suits a gateway: that of a preferred host comes first, then that with most of its VMs. */
function zoneScore({ zoneOf, preferredIds, vmHostIds }: Election, hostId: string): number {
  const zone = zoneOf?.(hostId)
  if (zone === undefined) return 0
  const isThere = (id: string | null | undefined) => typeof id === 'string' && zoneOf?.(id) === zone
  return preferredIds.some(isThere) ? vmHostIds.length + 1 : vmHostIds.filter(isThere).length
}

/** The claim that this host should write; undefined when it has nothing to change. */
export function nextClaim(election: Election): Claim | undefined {
  const { ownId, claim, hasExpired, candidates, preferredIds, isOnlyHost, isStarting } = election
  const lostBy = ({ id }: Candidate) => election.vmHostIds.filter(other => election.reaches(id, other) === false).length
  const fewest = Math.min(...candidates.map(lostBy))
  const fittest = candidates.filter(each => lostBy(each) === fewest)
  const isFit = (hostId: unknown) => fittest.some(({ id }) => id === hostId)
  const preferred = preferredIds.find(isFit)
  const byMerit = (a: Candidate, b: Candidate) =>
    zoneScore(election, b.id) - zoneScore(election, a.id) || a.gateways - b.gateways || a.id.localeCompare(b.id)
  const best = preferred ?? fittest.toSorted(byMerit)[0]?.id
  const own = { hostId: ownId, isPermanent: isOnlyHost }
  if (claim?.hostId !== ownId) return best === ownId && (claim === undefined || hasExpired) ? own : undefined
  // A move ends connections, so an even spread is no reason for one.
  const successor = isFit(ownId) ? preferred : best
  const canStay = candidates.some(({ id }) => id === ownId)
  if (successor && successor !== ownId && (canStay ? isSafeMove(election, successor) : !isStarting))
    return { hostId: successor, isPermanent: false }
  return claim.isPermanent === isOnlyHost ? undefined : own
}
