import { ApiError } from '../../core/api/errors.ts'

/** What the claims in a shared pool allow a host ([ADR 217](../../../../adr/0217-the-pool-says-who-holds-a-volume.md)). Pure. */

/** A host, and the store that it obeys: its own, or one generation of a cluster's. */
export interface Holder {
  readonly hostId: string
  readonly hostName: string
  /** Undefined for a standalone host. */
  readonly clusterId: string | undefined
  /** Each forced quorum begins a later one, whose number is unique. */
  readonly generation: number
}

export interface Claim extends Holder {
  readonly volumeId: string
}

/**
 * - `own`: the pool names this host.
 * - `free`: it names no host, or this one before it joined, left or followed a cluster.
 * - `peer`: it names another host that obeys the same store. So that store decides, if it has quorum.
 * - `foreign`: it names a holder that the store of this host cannot speak for.
 */
export type Verdict = 'own' | 'free' | 'peer' | 'foreign'

function verdictOnOne(claim: Claim, self: Holder): Verdict {
  const isSameCluster = claim.clusterId === self.clusterId
  const isSameStore = isSameCluster && claim.generation === self.generation
  if (claim.hostId !== self.hostId) return isSameStore && self.clusterId !== undefined ? 'peer' : 'foreign'
  if (isSameStore) return 'own'
  return isSameCluster && claim.generation > self.generation ? 'foreign' : 'free'
}

/** A volume has several claims only when two hosts were interrupted while they made its first one. */
export function verdictOn(claims: readonly Claim[], self: Holder): Verdict {
  const verdicts = claims.map(claim => verdictOnOne(claim, self))
  return (['foreign', 'peer', 'free', 'own'] as const).find(each => verdicts.includes(each)) ?? 'free'
}

export const foreignAmong = (claims: readonly Claim[], self: Holder): Claim | undefined =>
  claims.find(claim => verdictOnOne(claim, self) === 'foreign')

/** Whether a store succeeds that of a failed holder. One that it has obeyed later, or as a standalone host, stays valid. */
export const inherits = (self: Holder, failed: Holder): boolean =>
  failed.clusterId === self.clusterId && failed.generation <= self.generation

/** Whether an administrator has entered the name of a holder. */
export const isNamed = ({ hostName }: Holder, entered: string | undefined): boolean =>
  hostName.toLowerCase() === entered?.trim().toLowerCase()

/** Host names are ASCII, and with this length the text is a valid file name. */
const NAME_LENGTH = 100
const TEXT = /^([^,]+),([^,]+),([^,]*),(0|[1-9]\d*),([\w.-]*)$/

export const textOf = ({ volumeId, hostId, clusterId = '', generation, hostName }: Claim): string =>
  [volumeId, hostId, clusterId, generation, hostName.replace(/[^\w.-]/g, '-').slice(0, NAME_LENGTH)].join(',')

/** Other texts are ignored: a storage server may put files of its own into each directory. */
export const claimsIn = (texts: readonly string[]): Claim[] =>
  texts.flatMap(text => {
    const [, volumeId, hostId = '', clusterId, generation, hostName = ''] = TEXT.exec(text) ?? []
    if (volumeId === undefined) return []
    return { volumeId, hostId, hostName, clusterId: clusterId || undefined, generation: Number(generation) }
  })

const CAN_CONFIRM = 'If it is not, an administrator can confirm that when starting the VM.'

/** Why the store of this host does not know what the holder does, and what ends that. */
function explain({ hostName, clusterId, generation }: Holder, self: Holder): string {
  if (clusterId === undefined || clusterId !== self.clusterId)
    return `${hostName} is not in a cluster with this host, and may be using it. ${CAN_CONFIRM}`
  return generation > self.generation
    ? `Quorum was forced without this host, so ${hostName} may be using it. Reconnect this host to the others.`
    : `${hostName} has not rejoined since quorum was forced, and may be using it. ${CAN_CONFIRM}`
}

/** `details.takeFrom` is the value with which an administrator can repeat a start. */
export const heldElsewhere = (volumeName: string, holder: Holder, self: Holder): ApiError =>
  new ApiError('illegal_state', `By its pool, ${holder.hostName} holds "${volumeName}". ${explain(holder, self)}`, {
    details: { takeFrom: holder.hostName },
  })
