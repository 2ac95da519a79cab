/** Which side of a pool continues when its two hosts or zones lose each other (ADR 157). Pure. */

interface Osd {
  id: number
  host: string | undefined
  isUp: boolean
  isIn: boolean
  /** Ceph does not let it come up. */
  isHeld: boolean
}

export interface Side {
  hosts: readonly string[]
  /** Whether this host reaches one of them, or is one. */
  isReached: boolean
}

export interface Verdict {
  /** The OSDs to mark down, and to keep down. */
  hold: number[]
  release: number[]
  /** The pool continues on the side that this host does not reach. */
  isCutOff: boolean
}

const NOTHING: Verdict = { hold: [], release: [], isCutOff: false }
const idsOf = (osds: readonly Osd[]) => osds.map(({ id }) => id)
const heldOf = (osds: readonly Osd[]) => idsOf(osds.filter(({ isHeld }) => isHeld))

/** No verdict can lose a write: Ceph never serves a copy that may be outdated. A wrong one blocks the pool. */
export function verdictOf(
  self: string,
  sides: readonly Side[],
  { osds, quorum }: { osds: readonly Osd[]; quorum: readonly string[] },
): Verdict {
  const described = sides.map(side => {
    const own = osds.filter(({ host = '' }) => side.hosts.includes(host))
    const isInQuorum = side.hosts.some(host => quorum.includes(host))
    return { ...side, osds: own, isInQuorum, isUp: own.some(({ isUp }) => isUp) }
  })
  const [near, far] = [described.find(side => side.isReached), described.find(side => !side.isReached)]
  // A host without disks may reach both sides of a split.
  const decides = sides.some(({ hosts }) => hosts.includes(self))
  if (far === undefined || described.every(({ isInQuorum }) => isInQuorum))
    return decides ? { ...NOTHING, release: heldOf(osds) } : NOTHING
  if (near === undefined) return NOTHING
  if (!near.isUp && far.isUp) return { ...NOTHING, isCutOff: true }
  if (!decides) return NOTHING
  if (!near.isUp) return near.isInQuorum ? { ...NOTHING, release: heldOf(near.osds) } : NOTHING
  const isComplete = near.osds.every(({ isUp, isIn, isHeld }) => !isIn || (isUp && !isHeld))
  const wins = !far.isUp || (near.isInQuorum && isComplete)
  return wins ? { ...NOTHING, hold: idsOf(far.osds.filter(({ isUp, isHeld }) => isUp || !isHeld)) } : NOTHING
}
