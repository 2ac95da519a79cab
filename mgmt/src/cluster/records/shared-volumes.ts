import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { recordKey } from '../../core/store/keys.ts'
import type { Entry } from '../../core/store/store.ts'
import type { HostRecord } from '../join/join.plan.ts'
import { isSharedPool } from './shared-records.ts'

/** Volumes and images in shared pools, whose files still exist when their host is lost. */

const Stored = z.looseObject({ name: z.string(), hostId: z.string(), config: z.looseObject({ poolId: z.string() }) })

/**
 * The volumes and images of a host in shared pools, with `newOwnerId` as their new owner: no VM uses them, and no task
 * creates them.
 */
export function leftInSharedPools(records: readonly HostRecord[], hostId: string, newOwnerId: string): HostRecord[] {
  const pools = new Set(records.filter(isSharedPool).map(({ id }) => id))
  return records.flatMap(record => {
    const stored =
      record.kind === 'volumes' || record.kind === 'images' ? Stored.safeParse(record.value).data : undefined
    if (stored?.hostId !== hostId || !pools.has(stored.config.poolId)) return []
    const { owner: _, ...value } = stored
    return [{ ...record, value: { ...value, hostId: newOwnerId } }]
  })
}

/**
 * Volumes that another host got when this one was removed, and that this one brings again. Throws `illegal_state` when
 * a VM there uses one, because two VMs must not write to it.
 */
export function volumesToTakeBack(own: readonly HostRecord[], present: readonly HostRecord[]): HostRecord[] {
  const brought = new Set(own.flatMap(({ kind, id }) => (kind === 'volumes' ? id : [])))
  const volumes = present.filter(({ kind, id }) => kind === 'volumes' && brought.has(id))
  const users = volumes.length === 0 ? [] : present.filter(({ kind }) => kind === 'vms' || kind === 'snapshots')
  for (const volume of volumes) {
    const user = users.find(({ value }) => JSON.stringify(value).includes(volume.id))
    if (user === undefined) continue
    const [name, by] = [volume, user].map(({ value }) => z.looseObject({ name: z.string() }).parse(value).name)
    throw new ApiError(
      'illegal_state',
      `"${by}" in the cluster uses the volume "${name}", which this host has too. Detach it there, or delete it on this host.`,
    )
  }
  return volumes
}

/** Without images that another host has received, because VMs of all hosts may use them there. */
export function withoutKnownImages(own: readonly HostRecord[], present: readonly Entry[]): HostRecord[] {
  const known = new Set(present.map(({ key }) => key))
  return own.filter(({ kind, id }) => kind !== 'images' || !known.has(recordKey('images', id)))
}
