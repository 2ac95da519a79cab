import { ApiError } from '../../../core/api/errors.ts'
import type { HostDisk } from '../../disks/disk.schema.ts'
import type { PoolPeers } from '../../pools/pool.peers.ts'
import type { PoolRef, PoolTask } from '../pool.types.ts'
import type { OtherHosts } from './ceph.cluster.ts'
import { copiesOf, placesOf } from './ceph.rules.ts'
import type { CephStore } from './ceph.store.ts'
import { type PlacedDisk, ruleFor } from './placement.rules.ts'
import { spreadCopies } from './placement.ts'
import type { CephSource } from './source.schema.ts'

/** A pool on disks of several hosts: each adds its own, requested by the first. */

/** Throws `not_found`, `in_use`. */
export function requireBlankDisk(disks: readonly HostDisk[], id: string, host: string): void {
  const disk = disks.find(each => each.id === id)
  if (disk === undefined)
    throw new ApiError('not_found', `There is no disk "${id}" on ${host}. Check that it is connected.`)
  if (disk.usedBy !== null)
    throw new ApiError('in_use', `${disk.path} on ${host} cannot be used: ${disk.usedBy.problem}`)
  if (disk.contents === null) return
  const advice = 'Erase it first, under "Disks" on the host page.'
  throw new ApiError('in_use', `${disk.path} on ${host} is not blank: ${disk.contents}. ${advice}`)
}

/** Throws the reason when the disks of the other hosts cannot be used. */
export async function checkOtherHosts(
  { otherHosts = [] }: CephSource,
  { hostId: own, peers, keys }: { hostId: string; peers: PoolPeers; keys: Pick<CephStore, 'get'> },
): Promise<void> {
  const ids = [own, ...otherHosts.map(({ hostId }) => hostId)]
  if (new Set(ids).size < ids.length) throw new ApiError('invalid_request', 'Specify each host only once.')
  for (const { hostId, disks: wanted } of otherHosts) {
    if (!peers.hostIds().includes(hostId))
      throw new ApiError('invalid_request', `No host of this cluster has the id ${hostId}.`)
    const host = peers.hostName(hostId)
    const disks = await peers.disksOf(hostId)
    for (const id of wanted) requireBlankDisk(disks, id, host)
    for (const { usedBy } of disks) {
      const isCeph = usedBy?.pool != null && (await keys.get(usedBy.pool.id))?.own !== undefined
      if (isCeph) throw new ApiError('in_use', `${host} has disks in another Ceph pool. A host can belong to only one.`)
    }
  }
}

/** One host at a time: each changes how the copies are distributed. */
export function otherHostsOf(
  pool: PoolRef,
  source: CephSource,
  planned: readonly PlacedDisk[],
  peers: PoolPeers,
  task: PoolTask,
): OtherHosts | undefined {
  const { otherHosts = [] } = source
  if (otherHosts.length === 0) return undefined
  return {
    disks: placesOf({ ...source, disks: [] }).disks,
    rule: ruleFor(copiesOf(source), planned).name,
    async add() {
      for (const { hostId, disks } of otherHosts) {
        const host = peers.hostName(hostId)
        task.log(`Adding the disks of ${host}`)
        await peers.addDisks(hostId, pool.id, disks, { ...task, log: line => task.log(`${host}: ${line}`) })
      }
      await spreadCopies(copiesOf(source), planned)
    },
  }
}
