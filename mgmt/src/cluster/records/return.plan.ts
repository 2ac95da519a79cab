import { z } from 'zod'
import { leaderOf, pathOf, type RawRecord } from '../../core/kinds/scope.rules.ts'
import { tryParseStored } from '../../core/lib/parse-stored.ts'
import { deletedRecord, leftoverRecord, powerRecord } from '../failover/vm-failover.kind.ts'
import type { Branch } from './branch.rules.ts'
import { isForAll, isSharedPool, ownerOf, withFollowers, withOwner } from './shared-records.ts'
import { connectedGroups, isVm, partsOf, poolIdOf, withoutVolumes } from './vm-parts.rules.ts'

/**
 * What becomes of the records of a host that returns after a forced quorum
 * ([ADR 181](../../../../adr/0181-a-returning-host-merges.md)). A VM is decided together with its snapshots and volumes.
 */
export interface ReturnPlan {
  /** They replace all that the cluster has of this host, and `replaced`. */
  records: RawRecord[]
  /** Outdated records of other hosts. */
  replaced: RawRecord[]
  /** Copies of VMs that their former hosts have to discard. */
  leftovers: { vmId: string; hostId: string }[]
  /** VMs that both sides have changed. */
  conflictIds: string[]
  /** The deletions that this host knows of. Another host may return with these VMs. */
  deletions: RawRecord[]
}

interface Sides {
  hostId: string
  /** The last copy of the returning host. */
  home: Branch
  cluster: Branch
  /** The VMs that the cluster has taken from hosts which have not discarded them yet. */
  takenIds: ReadonlySet<string>
}

/** Connected resources: those that the host believes it owns, and those that other hosts own in the cluster. */
interface Group {
  own: RawRecord[]
  foreign: RawRecord[]
}

const isOfOneHost = (record: RawRecord) => ownerOf(record) !== undefined && !isForAll(record)
const vmIdsOf = (records: readonly RawRecord[]) => records.filter(isVm).map(({ id }) => id)
const leftoversOf = (records: readonly RawRecord[]) =>
  records.filter(isVm).map(vm => ({ vmId: vm.id, hostId: ownerOf(vm) ?? '' }))

/** The later version of a record that has not changed hands; none if that is its deletion. */
function later({ home, cluster }: Sides, path: string): RawRecord[] {
  const [here, there] = [home.get(path), cluster.get(path)]
  const isLaterHere = here === undefined ? !home.isBehind : home.hasChanged(here)
  const record = isLaterHere ? here : there
  return record === undefined ? [] : [record]
}

/** For a resource that belongs to this host in the cluster, and not in its own copy. */
function planUnclaimed(sides: Sides, there: RawRecord): Partial<ReturnPlan> {
  const { home, cluster } = sides
  const here = home.get(pathOf(there))
  if (here === undefined) return { records: later(sides, pathOf(there)) }
  if (!home.hasChanged(here)) return { records: [there] }
  // It has gone to another host, which may be running it, and brings its current records when it returns.
  const ownerId = ownerOf(here) ?? ''
  if (cluster.get(`members/${ownerId}`) !== undefined && cluster.isAbsent(ownerId))
    return { records: [withOwner(there, ownerId)], leftovers: leftoversOf([there]) }
  return { records: [there], conflictIds: vmIdsOf([there]) }
}

const Created = z.object({ createdAt: z.string() })

/** Whether either side has noted the deletion of a VM. A restored VM may have the same id. */
function isNotedAsDeleted({ home, cluster }: Sides, vm: RawRecord): boolean {
  const notes = [home, cluster].flatMap(branch => branch.get(deletedRecord.key + vm.id) ?? [])
  const createdAt = ({ value }: RawRecord) => Created.safeParse(value).data?.createdAt
  return notes.some(note => createdAt(note) === createdAt(vm))
}

function isDeleted(sides: Sides, record: RawRecord): boolean {
  const { home, cluster, takenIds } = sides
  if (cluster.get(pathOf(record)) !== undefined) return false
  return !home.hasCreated(record) || takenIds.has(record.id) || isNotedAsDeleted(sides, record)
}

function isRunning(branch: Branch, vmId: string): boolean {
  const power = tryParseStored(powerRecord.schema, branch.get(powerRecord.key + vmId)?.value)
  return power?.isOn === true && power.generation === branch.generation
}

/** Which sides have changed a group that has changed hands. */
function changesOf(sides: Sides, { own, foreign }: Group): { here: boolean; there: boolean } {
  const { home, cluster, takenIds } = sides
  const ownIds = vmIdsOf(own)
  const isUsed = vmIdsOf(foreign).some(id => !ownIds.includes(id) || isRunning(cluster, id))
  if (!home.isComparable) {
    const isTaken = ownIds.some(id => takenIds.has(id))
    return { here: !isTaken, there: isTaken || isUsed }
  }
  return {
    here: own.some(home.hasChanged),
    there: isUsed || foreign.some(cluster.hasChanged) || own.some(record => isDeleted(sides, record)),
  }
}

/** Whether a disk that the cluster expects elsewhere was moved to local storage of this host, which has the only copy. */
function hasMovedHere({ home }: Sides, { own, foreign }: Group): boolean {
  const volumes = own.filter(({ kind, id }) => kind === 'volumes' && foreign.some(other => other.id === id))
  const pools = volumes.flatMap(volume => home.get(`pools/${poolIdOf(volume)}`) ?? [])
  return pools.some(pool => !isSharedPool(pool)) && vmIdsOf(foreign).every(id => vmIdsOf(own).includes(id))
}

/** The host gets what it has, apart from the resources at `withheld`. */
function planBringing({ own, foreign }: Group, withheld: ReadonlySet<string>): Partial<ReturnPlan> {
  const isFree = (record: RawRecord) => !withheld.has(pathOf(record))
  const records = own.filter(isFree).flatMap(record => {
    if (!partsOf(record).some(path => withheld.has(path))) return record
    return isVm(record) ? withoutVolumes(record, withheld) : []
  })
  const paths = new Set(records.map(pathOf))
  const replaced = foreign.filter(
    record => paths.has(pathOf(record)) || (record.kind === 'snapshots' && isFree(record)),
  )
  return { records, replaced, leftovers: leftoversOf([...replaced, ...own.filter(record => !isFree(record))]) }
}

function planOwn(sides: Sides, group: Group): Partial<ReturnPlan> {
  const { own, foreign } = group
  const isLost = (record: RawRecord) =>
    foreign.some(other => pathOf(other) === pathOf(record)) || isDeleted(sides, record)
  const lost = own.filter(isLost)
  if (lost.length === 0) return { records: own.flatMap(record => later(sides, pathOf(record))) }
  const changes = changesOf(sides, group)
  if (!changes.here) {
    const records = own.flatMap(record => (isLost(record) ? [] : (sides.cluster.get(pathOf(record)) ?? [])))
    return { records, leftovers: leftoversOf(lost) }
  }
  if (!changes.there) return planBringing(group, new Set())
  // A VM stays where the cluster may be running it.
  const staying = hasMovedHere(sides, group) ? [] : foreign.filter(({ kind }) => kind !== 'volumes')
  const withheld = new Set(staying.flatMap(record => [pathOf(record), ...partsOf(record)]))
  return { ...planBringing(group, withheld), conflictIds: vmIdsOf([...own, ...foreign]) }
}

/** VMs that remain although one side has deleted or removed them: those of other hosts, and the `brought` ones. */
function revivedIds(sides: Sides, brought: readonly RawRecord[]): string[] {
  const { hostId, home, cluster } = sides
  const ofOthers = cluster.records.filter(record => isVm(record) && ownerOf(record) !== hostId)
  return vmIdsOf([
    ...ofOthers.filter(vm => home.get(pathOf(vm)) === undefined && !cluster.hasCreated(vm)),
    ...[...ofOthers, ...brought].filter(vm => isNotedAsDeleted(sides, vm)),
  ])
}

/** The records that follow these resources, such as the firmware state of a VM. */
function followersOf(sides: Sides, resources: readonly RawRecord[]): RawRecord[] {
  const { hostId, home, cluster } = sides
  const leaders = new Set(resources.map(pathOf))
  const owns = (branch: Branch, path: string) => [branch.get(path)].some(each => each && ownerOf(each) === hostId)
  const leaderByPath = new Map([...home.records, ...cluster.records].map(each => [pathOf(each), leaderOf(each)]))
  return [...leaderByPath].flatMap(([path, leader]) => {
    if (leader === undefined || !leaders.has(leader)) return []
    if (!owns(home, leader)) return cluster.get(path) ?? []
    return owns(cluster, leader) ? later(sides, path) : (home.get(path) ?? [])
  })
}

export function planReturn(hostId: string, home: Branch, cluster: Branch): ReturnPlan {
  const noted = cluster.records.filter(record => pathOf(record).startsWith(leftoverRecord.key))
  const takenIds = new Set(noted.flatMap(({ value }) => tryParseStored(leftoverRecord.schema, value)?.vmId ?? []))
  const sides = { hostId, home, cluster, takenIds }
  const isOwn = (record: RawRecord) => ownerOf(record) === hostId
  const groups = connectedGroups([...home.records.filter(isOwn), ...cluster.records].filter(isOfOneHost))
  const plans = groups.flatMap(paths => {
    const own = paths.flatMap(path => home.get(path) ?? []).filter(isOwn)
    const present = paths.flatMap(path => cluster.get(path) ?? [])
    const unclaimed = present.filter(record => isOwn(record) && !own.some(each => pathOf(each) === pathOf(record)))
    const foreign = present.filter(record => !isOwn(record))
    return [planOwn(sides, { own, foreign }), ...unclaimed.map(record => planUnclaimed(sides, record))]
  })
  const resources = plans.flatMap(plan => plan.records ?? [])
  const replaced = plans.flatMap(plan => plan.replaced ?? [])
  // The recorded power state is that on the former host.
  const powerStates = vmIdsOf(replaced).flatMap(id => cluster.get(powerRecord.key + id) ?? [])
  return {
    records: [...resources, ...followersOf(sides, resources)],
    replaced: [...withFollowers(replaced, cluster.records), ...powerStates],
    leftovers: plans.flatMap(plan => plan.leftovers ?? []),
    conflictIds: [...new Set([...plans.flatMap(plan => plan.conflictIds ?? []), ...revivedIds(sides, resources)])],
    deletions: home.records.filter(record => pathOf(record).startsWith(deletedRecord.key)),
  }
}
