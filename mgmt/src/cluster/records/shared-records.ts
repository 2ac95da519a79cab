import { keyOfRecord, recordsIn } from '../../core/kinds/raw-records.ts'
import { declarationOf } from '../../core/kinds/registry.ts'
import {
  headerOf,
  isSharedValue,
  kindOf,
  leaderOf,
  namespaceOfRecord,
  pathOf,
  type RawRecord,
  scopeOf,
} from '../../core/kinds/scope.rules.ts'
import { tryParseStored } from '../../core/lib/parse-stored.ts'
import type { Entry } from '../../core/store/store.ts'
import { memberRecord } from '../../model/members/member.kind.ts'
import { hostNetworkInventory } from '../../network/host-networks/joining.rules.ts'
import { poolKind } from '../../storage/storage.kind.ts'
import { bridgedOf, knownKey, macsOf } from '../join/join.plan.ts'
import type { JoinInventory } from '../join/join.schema.ts'
import { schedulesIn } from '../join/selections.rules.ts'
import { resourcesOf } from '../join/twins.rules.ts'

/** Which records belong to which host, as their declarations say. */

/** The host that owns a resource. */
export const ownerOf = (record: Omit<RawRecord, 'isUnique'>): string | undefined =>
  scopeOf(record) === 'owner' ? headerOf(record.value)?.hostId : undefined

/** Resources that all hosts use, whichever host owns them: bridged networks and shared pools. */
export function isForAll(record: Omit<RawRecord, 'isUnique'>): boolean {
  const kind = kindOf(record)
  return kind !== undefined && isSharedValue(kind, record.value)
}

/** Volumes of every host may be in it. */
export const isSharedPool = (record: RawRecord): boolean => record.kind === poolKind.name && isForAll(record)

export const withOwner = (record: RawRecord, hostId: string): RawRecord => ({
  ...record,
  value: { ...(record.value as object), hostId },
})

/** These resources with the records that follow them, such as the keys of a pool. */
export function withFollowers(resources: readonly RawRecord[], all: readonly RawRecord[]): RawRecord[] {
  const paths = new Set(resources.map(pathOf))
  return [...resources, ...all.filter(record => paths.has(leaderOf(record) ?? ''))]
}

/** Records that belong to one host alone. */
export function recordsOfHost(records: readonly RawRecord[], hostId: string): RawRecord[] {
  const own = records.filter(record => ownerOf(record) === hostId && !isForAll(record))
  return withFollowers(own, records)
}

/** The record of a member that only votes. */
export const isWitnessRecord = (record: RawRecord): boolean =>
  declarationOf(pathOf(record)) === memberRecord &&
  tryParseStored(memberRecord.schema, record.value)?.isWitness === true

/** Another member that can own shared resources in place of this host. A witness cannot, because it does not use them. */
export const heirOf = (records: readonly RawRecord[], hostId: string): string | undefined =>
  records.find(
    record => declarationOf(pathOf(record)) === memberRecord && record.id !== hostId && !isWitnessRecord(record),
  )?.id

/** Shared resources that belong to a host, with `newOwnerId` as their new owner. */
export const inheritedFrom = (records: readonly RawRecord[], hostId: string, newOwnerId: string): RawRecord[] =>
  records.filter(record => ownerOf(record) === hostId && isForAll(record)).map(record => withOwner(record, newOwnerId))

/**
 * Without the shared resources that the cluster has already, because this host was a member before, or has tried to
 * become one. The cluster's version of them is the current one, and so are its keys of these pools.
 */
export function withoutKnown(own: readonly RawRecord[], existing: readonly Entry[]): RawRecord[] {
  const known = new Set(existing.map(({ key }) => key))
  const isKnown = (record: RawRecord) => known.has(keyOfRecord(record))
  // A bridged network is merged by the plan instead.
  const brought = own.filter(record => !((scopeOf(record) === 'shared' || isSharedPool(record)) && isKnown(record)))
  const paths = new Set(brought.map(pathOf))
  return brought.filter(record => {
    const leader = leaderOf(record)
    return leader === undefined || paths.has(leader) || !isKnown(record)
  })
}

/** The records to compare with those of a joining host, without those of its earlier attempts. */
export function inventoryOf(entries: readonly Entry[], joiningId: string): JoinInventory {
  const all = recordsIn(entries)
  const left = new Set(recordsOfHost(all, joiningId))
  const records = all.filter(record => !left.has(record))
  const nameOf = ({ value }: RawRecord) => headerOf(value)?.name ?? ''
  const isMember = (record: RawRecord) =>
    declarationOf(pathOf(record)) === memberRecord &&
    tryParseStored(memberRecord.schema, record.value)?.state !== 'joining'
  return {
    hostIds: all.filter(isMember).map(({ id }) => id),
    names: records.flatMap(record => {
      const namespace = namespaceOfRecord(record)
      if (namespace === undefined) return []
      const isKept = scopeOf(record) === 'shared' || isSharedPool(record)
      return [namespace + nameOf(record).toLowerCase(), ...(isKept ? [knownKey(record)] : [])]
    }),
    macs: Object.fromEntries(records.flatMap(record => macsOf(record).map(mac => [mac, nameOf(record)]))),
    bridged: records.flatMap(record => bridgedOf(record) ?? []),
    resources: resourcesOf(records.filter(record => ownerOf(record) !== undefined && !isForAll(record))),
    ...hostNetworkInventory(records),
    schedules: schedulesIn(records),
  }
}
