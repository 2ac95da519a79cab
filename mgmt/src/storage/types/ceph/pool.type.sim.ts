import { setTimeout as delay } from 'node:timers/promises'
import { ApiError, notFound } from '../../../core/api/errors.ts'
import { diskWithId, requireBlank } from '../../disks/disk.rules.ts'
import { simFence } from '../../fencing/fence.sim.ts'
import { hasFiles } from '../../storage.driver.ts'
import type { SimulatedDisks } from '../disk/pool.type.sim.ts'
import { withoutFiles } from '../lvm-thin/pool.type.sim.ts'
import { createSimType, type SimTypeOptions } from '../pool.type.sim.ts'
import type { PoolRef, PoolTask, PoolType } from '../pool.types.ts'
import type { SimMember, SimPoolHost } from '../types.sim.ts'
import { copiesOf, firstRedundancy, nameOfHost, sourceAfterCreation, whyNeeded } from './ceph.rules.ts'
import { simClusterState } from './ceph.state.sim.ts'
import { spaceIn } from './placement.rules.ts'
import type { CephSource } from './source.schema.ts'

const TIB = 1024 ** 4

/**
 * Ceph on simulated disks, and existing clusters: those with `error` in an address do not respond. A pool
 * with `error-scrub` in its name has a damaged copy until it is repaired.
 */
export function createSimCephType(
  disks: SimulatedDisks,
  options: Pick<SimTypeOptions<CephSource>, 'root' | 'stepMs' | 'nameOf'>,
  hosts: () => Promise<SimPoolHost[]>,
  members: () => Promise<SimMember[]>,
): PoolType<CephSource> {
  const fill = (ids: readonly string[] = [], isTaken: boolean) => {
    for (const id of ids) disks.fill(id, isTaken ? 'LVM2_member' : null)
  }
  /** All simulated hosts have the same disks. */
  const idsOf = ({ disks: own = [], otherHosts = [] }: CephSource) => [
    ...new Set([...own, ...otherHosts.flatMap(other => other.disks)]),
  ]
  /** The hosts of the disks of each pool; by default, the one that created the pool. */
  const places = new Map<string, Map<string, string>>()
  const repaired = new Set<string>()
  const hostOf = (pool: PoolRef, disk: string) => places.get(pool.id)?.get(disk) ?? pool.hostId ?? ''
  const sizeOf = (id: string) => diskWithId(disks.now(), id)?.sizeBytes ?? 0
  const type = createSimType<CephSource>({
    ...options,
    shared: true,
    capacityBytes(source) {
      if (source.disks === undefined) return 20 * TIB
      const totalBytes = idsOf(source).reduce((sum, id) => sum + sizeOf(id), 0)
      return spaceIn({ totalBytes, availableBytes: 0 }, copiesOf(source)).capacityBytes
    },
    async check(source) {
      if (source.disks === undefined) return
      firstRedundancy(source)
      for (const id of idsOf(source)) requireBlank(disks.now(), id)
    },
    async reach({ monitors = [] }) {
      if (monitors.some(address => address.includes('error')))
        throw new ApiError('unavailable', 'Ceph is not responding. Check the health of the pool, and the network.')
    },
    occupy: (source, isTaken) => fill(idsOf(source), isTaken),
  })

  const empty = async (source: CephSource, removed: readonly string[], { signal, progress }: PoolTask) => {
    const { disks: ids = [], copies = 3 } = source
    if (ids.length - removed.length < copies)
      throw new ApiError(
        'illegal_state',
        `The pool keeps ${copies} copies, each on a different disk. Add a disk first.`,
      )
    for (let step = 1; step <= 5; step++) {
      await delay(options.stepMs ?? 0, undefined, { signal })
      progress(step, 5)
    }
    fill(removed, false)
    return { ...source, disks: ids.filter(id => !removed.includes(id)) }
  }

  return {
    ...type,
    fence: simFence('ceph-blocklist'),
    sourceAfterCreation: source =>
      source.disks === undefined ? source : { ...sourceAfterCreation(source), disks: idsOf(source) },
    async check(source, use) {
      await type.check(source, use)
      if (source.monitors !== undefined && use.secret === undefined)
        throw new ApiError('invalid_request', `Enter the key of the user "${source.user}".`)
    },
    async create(pool, source, task) {
      await type.create(pool, source, task)
      const ofOthers = (source.otherHosts ?? []).flatMap(({ hostId, disks }) =>
        disks.map((id): [string, string] => [id, hostId]),
      )
      places.set(pool.id, new Map(ofOthers))
    },
    async changeAddress(pool, { current, wanted }) {
      if (current.monitors === undefined || wanted.pool !== current.pool)
        throw new ApiError('invalid_request', 'Only the monitors and the key of an existing cluster can be changed.')
      await type.space(pool, wanted)
    },
    open(pool, source) {
      const driver = type.open(pool, source)
      return hasFiles(driver) ? { ...withoutFiles(driver), canCopyInstantly: async () => false } : driver
    },
    cluster: async (pool, { disks: ids = [], copies = 3 }) =>
      simClusterState(
        ids.map(id => ({
          hostId: hostOf(pool, id),
          device: id,
          rotational: diskWithId(disks.now(), id)?.rotational,
          sizeBytes: sizeOf(id),
        })),
        copies,
        await hosts(),
        await members(),
        pool.name.includes('error-scrub') && !repaired.has(pool.id),
      ),
    async whyNeeded(pool, { disks: ids = [] }) {
      const here = await hosts()
      return ids.some(disk => here.some(({ id }) => id === hostOf(pool, disk))) ? whyNeeded(pool.name, true) : undefined
    },
    raiseCopies: async (_pool, source, copies) => ({ ...source, copies }),
    changeNetwork: (_pool, _network, save) => save(),
    repair: async pool => void repaired.add(pool.id),
    async removeDisk(_pool, source, { disk }, task) {
      const id = source.disks?.[disk]
      if (id === undefined) throw notFound('disk', String(disk))
      return await empty(source, [id], task)
    },
    async removeHost(pool, source, hostId, task) {
      return await empty(source, source.disks?.filter(id => hostOf(pool, id) === hostId) ?? [], task)
    },
    async checkLostHost({ host, confirmName }) {
      const { name = host, responds = false } = (await hosts()).find(({ id }) => nameOfHost(id) === host) ?? {}
      if (confirmName !== name) throw new ApiError('invalid_request', `Type the name of the host, ${name}, to confirm.`)
      if (responds) throw new ApiError('illegal_state', `${name} is online.`)
    },
    async removeLostHost(pool, source, { host, acceptLoss }) {
      const { disks: ids = [], copies = 3 } = source
      if (copies === 1 && acceptLoss !== true)
        throw new ApiError('illegal_state', 'Some data exists only on offline disks.')
      return { ...source, disks: ids.filter(id => nameOfHost(hostOf(pool, id)) !== host) }
    },
    async addDisks(_pool, source, ids) {
      for (const id of ids) requireBlank(disks.now(), id)
      fill(ids, true)
      return { ...source, disks: [...(source.disks ?? []), ...ids] }
    },
  }
}
