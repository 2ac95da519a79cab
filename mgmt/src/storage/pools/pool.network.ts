import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { repeatEvery } from '../../core/lib/repeat.ts'
import type { StorageContext } from '../storage.context.ts'
import { presetNetwork, requireNetwork } from '../types/ceph/network.rules.ts'
import { cephNetworkStore } from '../types/ceph/network.store.ts'
import type { CephSource } from '../types/ceph/source.schema.ts'
import type { PoolPeers } from './pool.peers.ts'
import { POOL_HOLD_LEVEL, poolHoldRecord } from './pool-hold.kind.ts'

/** The same source in another network. The management network is stored as no field. */
export const withNetwork = ({ network: _, ...source }: CephSource, network: string | null): CephSource =>
  network === null ? source : { ...source, network }

/**
 * The network for a Ceph pool: the wanted one, or else the preset. All hosts need an address in it, and so does the
 * witness of a pool that `hasWitness`. Throws `invalid_request` with the reason.
 */
export async function chooseNetwork(
  { store, roles, hostId }: Pick<Core, 'store' | 'roles' | 'hostId'>,
  peers: PoolPeers | undefined,
  wanted: string | null | undefined,
  hasWitness: boolean,
): Promise<string | null> {
  if (wanted === null) return null
  const ids = peers?.hostIds() ?? [hostId]
  const hosts = ids
    .filter(id => hasWitness || !roles.isWitness(id))
    .map(id => ({ id, name: peers?.hostName(id) ?? 'This host' }))
  const networks = await cephNetworkStore(store).lasting(ids)
  return wanted === undefined ? presetNetwork(networks, hosts) : requireNetwork(networks, wanted, hosts).name
}

/** Throws `illegal_state` while a VM of any host has a volume of the pool open. */
export async function refuseRunningVms(
  { core, records, usage }: StorageContext,
  peers: PoolPeers | undefined,
  pool: { id: string; name: string },
): Promise<void> {
  const volumes = (await records.volumes.list()).filter(({ config }) => config.poolId === pool.id)
  const otherIds = new Set(volumes.map(({ hostId }) => hostId).filter(id => id !== core.hostId))
  const elsewhere = (await Promise.all([...otherIds].map(id => peers?.openVolumesOf(id) ?? []))).flat()
  const open = volumes.find(({ id }) => usage().volumeIsOpen(id) || elsewhere.includes(id))
  if (open === undefined) return
  const message = `"${pool.name}" does not survive the restart of a host, so its VMs must be off. "${open.name}" is in use.`
  throw new ApiError('illegal_state', message)
}

const HOLD_MS = 120_000

/** Runs `work` while the VMs of the pool are off on all hosts. Throws like `refuseRunningVms`. */
export async function whileVmsAreOff(
  context: StorageContext,
  peers: PoolPeers | undefined,
  pool: { id: string; name: string },
  work: () => Promise<void>,
): Promise<void> {
  const { store, level, log } = context.core
  const holds = openRecords(store, poolHoldRecord)
  const warn = (err: unknown) => log.warn({ err, pool: pool.name }, 'the hold on the VMs of a pool was not updated')
  const hold = async () => {
    if (level.current() < POOL_HOLD_LEVEL) return
    level.require(POOL_HOLD_LEVEL, 'Keeping the VMs of a pool off')
    await holds.put(pool.id, { until: Date.now() + HOLD_MS })
  }
  await hold()
  try {
    using _renewal = repeatEvery(HOLD_MS / 4, () => hold().catch(warn))
    await refuseRunningVms(context, peers, pool)
    await work()
  } finally {
    await holds.delete(pool.id).catch(warn)
  }
}
