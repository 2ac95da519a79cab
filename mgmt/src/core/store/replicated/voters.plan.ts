/** A host of the cluster. */
export interface ClusterHost {
  hostId: string
  /** Whether it responds now. */
  isAlive: boolean
  /** It is a voter whose member of etcd does not respond, or has no leader. */
  isSilent?: boolean
  /** It is being removed from the cluster. */
  isLeaving?: boolean
  /**
   * It, or its etcd member, has been unresponsive for so long that another host must replace it as a voter, if there is
   * one.
   */
  isLost?: boolean
  /** It exists to break ties, so it gets one of several votes, but not the only one. */
  isWitness?: boolean
  /** Hosts of one zone fail together. */
  zone?: string | undefined
}

/** A member of etcd. */
export interface Voter {
  hostId: string
  /** A learner replicates everything, but does not vote yet. */
  isLearner: boolean
}

export type VoterStep =
  | { do: 'add'; hostId: string }
  /**
   * etcd refuses this until the learner has caught up, and refuses adding another until all voters have been online for
   * 5 s.
   */
  | { do: 'promote'; hostId: string }
  | { do: 'remove'; hostId: string }

/** The number of voters for a number of hosts. Of two hosts only one votes: with two voters, quorum would need both. */
export function votersWanted(hosts: number): number {
  if (hosts < 3) return 1
  return hosts < 5 ? 3 : 5
}

const majorityOf = (count: number): number => Math.floor(count / 2) + 1

/**
 * The number of votes, and how many of them one zone may hold: a minority if the other hosts allow that. Lost hosts
 * count, so that a zone finds its seats free when it returns.
 */
function seatsOf(hosts: readonly ClusterHost[]): { wanted: number; perZone: number } {
  const sizes = [...Map.groupBy(hosts, host => host.zone ?? host).values()].map(({ length }) => length)
  const spread = (wanted: number) => {
    let perZone = Math.max(1, majorityOf(wanted) - 1)
    while (perZone < wanted && sizes.reduce((sum, size) => sum + Math.min(size, perZone), 0) < wanted) perZone++
    return { wanted, perZone }
  }
  const most = spread(votersWanted(hosts.length))
  // Three votes that survive the loss of any zone are better than five that do not.
  return most.wanted === 5 && most.perZone > 2 && spread(3).perZone === 1 ? spread(3) : most
}

/**
 * The next step towards the right voters, or undefined when nothing has to be done, or can be done. Each step preserves
 * quorum, and is idempotent. Call it again after the step. Of the eligible hosts, the first is added.
 */
export function votersPlan(hosts: readonly ClusterHost[], members: readonly Voter[]): VoterStep | undefined {
  const current = new Map(hosts.flatMap(host => (host.isLeaving ? [] : [[host.hostId, host]])))
  const alive = new Set(hosts.flatMap(host => (host.isAlive ? [host.hostId] : [])))
  const working = new Set(hosts.flatMap(host => (host.isAlive && !host.isSilent ? [host.hostId] : [])))
  const voters = members.filter(({ isLearner }) => !isLearner).map(({ hostId }) => hostId)
  const responding = voters.filter(id => working.has(id)).length
  // etcd changes nothing without quorum.
  if (responding < majorityOf(voters.length)) return undefined

  const isSound = (id: string) => current.has(id) && current.get(id)?.isLost !== true
  const sound = voters.filter(isSound)
  const { wanted, perZone } = seatsOf([...current.values()])
  const learner = members.find(({ isLearner }) => isLearner)?.hostId
  const isMember = (id: string) => members.some(({ hostId }) => hostId === id)
  // Several voters should include a witness. A single one should not be a witness, whose failure would then end quorum.
  const isPreferred = (id: string) => (current.get(id)?.isWitness === true) === wanted > 1
  const kept = sound.findLast(id => isPreferred(id) && working.has(id))
  const zoneOf = (id: string) => current.get(id)?.zone
  /** The sound voters that are within the share of their zone. The others give their votes away. */
  const seated: string[] = []
  const hasSeat = (id: string) =>
    zoneOf(id) === undefined || seated.filter(other => zoneOf(other) === zoneOf(id)).length < perZone
  const claimOf = (id: string) => Number(working.has(id)) + Number(id === kept)
  for (const id of sound.toReversed().sort((a, b) => claimOf(b) - claimOf(a))) if (hasSeat(id)) seated.push(id)
  const fillsSeat = (id: string) => seated.length < wanted && hasSeat(id) && (sound.length < wanted || working.has(id))
  // A preferred host is added before the one that it replaces is removed, and only while all voters respond.
  const wantsSwap = !sound.some(isPreferred) && voters.length === wanted && responding === wanted
  const isNeeded = (id: string) => fillsSeat(id) || (wantsSwap && isPreferred(id) && working.has(id))
  const spares = hosts.map(({ hostId }) => hostId).filter(id => isSound(id) && alive.has(id) && !isMember(id))
  const spare = spares.find(isNeeded)
  if (learner !== undefined) {
    const isWanted = isSound(learner) && isNeeded(learner)
    if (isWanted && alive.has(learner)) return { do: 'promote', hostId: learner }
    // etcd has one learner at a time, so one that does not respond blocks other hosts.
    if (!isWanted || spare !== undefined) return { do: 'remove', hostId: learner }
  }

  const canGo = (id: string) =>
    voters.length > 1 && responding - (working.has(id) ? 1 : 0) >= majorityOf(voters.length - 1)
  if (learner === undefined && sound.length < wanted) {
    // etcd adds no member while a voter does not respond, so a permanently lost one is removed first. If only etcd has
    // failed, the host can replace itself: it then starts without data.
    const canBeReplaced = (id: string) => spare !== undefined || alive.has(id)
    const dead = voters.find(id => !isSound(id) && !working.has(id) && canGo(id) && canBeReplaced(id))
    if (dead !== undefined) return { do: 'remove', hostId: dead }
  }
  if (learner === undefined && spare !== undefined) return { do: 'add', hostId: spare }
  const leaving = voters.filter(id => !current.has(id))
  const lost = sound.length < wanted ? [] : voters.filter(id => current.has(id) && !isSound(id))
  // If there are too many, unresponsive ones are removed: they only make quorum harder to reach.
  const removable = sound.length > wanted ? sound.filter(id => id !== kept) : []
  const surplus = removable.toSorted(
    (a, b) =>
      Number(seated.includes(a)) - Number(seated.includes(b)) || Number(working.has(a)) - Number(working.has(b)),
  )
  const next = [...leaving, ...lost, ...surplus].find(canGo)
  return next === undefined ? undefined : { do: 'remove', hostId: next }
}
