import { keyOfRecord } from '../../core/kinds/raw-records.ts'
import { configOf, type RawRecord } from '../../core/kinds/scope.rules.ts'
import type { Entry } from '../../core/store/store.ts'
import { imageKind, volumeKind } from '../../storage/storage.kind.ts'
import { isSharedPool, ownerOf, withOwner } from './shared-records.ts'
import { partsOf } from './vm-parts.rules.ts'

/** Volumes and images in shared pools, whose files still exist when their host is lost. */

/**
 * The volumes and images of a host in shared pools, with `newOwnerId` as their new owner: no VM uses them, and no task
 * creates them.
 */
export function leftInSharedPools(records: readonly RawRecord[], hostId: string, newOwnerId: string): RawRecord[] {
  const pools = new Set(records.filter(isSharedPool).map(({ id }) => id))
  return records.flatMap(record => {
    const kind = [volumeKind, imageKind].find(({ name }) => name === record.kind)
    const config = kind && configOf<{ poolId: string }>(kind, record.value)
    if (config === undefined || ownerOf(record) !== hostId || !pools.has(config.poolId)) return []
    const { owner: _, ...value } = record.value as { owner?: unknown }
    return [withOwner({ ...record, value }, newOwnerId)]
  })
}

/** Without images that another host has received, because VMs of all hosts may use them there. */
export function withoutKnownImages(own: readonly RawRecord[], present: readonly Entry[]): RawRecord[] {
  const known = new Set(present.map(({ key }) => key))
  return own.filter(record => record.kind !== imageKind.name || !known.has(keyOfRecord(record)))
}

const binIdOf = ({ kind, value }: RawRecord) =>
  kind === volumeKind.name ? configOf(volumeKind, value)?.binId : undefined
export const isInBin = (record: RawRecord): boolean => binIdOf(record) !== undefined

/** The entries of the recycle bin that have one of these volumes, with their snapshots, for `newOwnerId`. */
export function deletedItemsWith(
  records: readonly RawRecord[],
  volumes: readonly RawRecord[],
  newOwnerId: string,
): RawRecord[] {
  const paths = new Set(volumes.flatMap(record => binIdOf(record) ?? []).map(id => `vms/${id}`))
  return records
    .filter(record => partsOf(record).some(path => paths.has(path)))
    .map(record => withOwner(record, newOwnerId))
}
