import { ApiError } from '../../../core/api/errors.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { checkLoss } from '../../../core/loss/check-loss.ts'
import { networkKind, overlayNetworkKind } from '../../../network/network.kind.ts'
import { poolKind } from '../../../storage/storage.kind.ts'
import { plainText } from '../../../storage/volumes/intent.rules.ts'
import { standbyKind } from '../../standby/standby.kind.ts'
import { ATTACH, FIND_STANDBY, LIST_TARGETS } from '../protocol.rules.ts'
import type { ReplicationContext } from '../replication.context.ts'
import { replicationKind, type StoredReplication } from '../replication.kind.ts'
import { lagLimitOf } from '../replication.rules.ts'
import type { ReplicaLocation, ReplicationConfig } from '../replication.schema.ts'

/** The target may have to delete the VM whose disks it reuses. */
export const ATTACH_MS = 120_000

/** The id of the standby that a former replication of the VM has left at the target. */
export async function idToAdopt(
  { core, ports, vms }: ReplicationContext,
  { siteId, vmId, targetHost }: ReplicationConfig,
): Promise<string | undefined> {
  const found = await ports.sites.call(siteId, FIND_STANDBY, { vmId, targetHost }).catch(error => {
    // An older target does not know the question, and the attachment repeats any other refusal.
    if (error instanceof ApiError && error.code !== 'unavailable') return undefined
    throw error
  })
  const id = found?.id
  if (!id || (await readKind(core.store, replicationKind).has(id))) return undefined
  // The id names a lock too, and the target may have made it up.
  const isStandbyHere = siteId !== null && (await readKind(core.store, standbyKind).has(id))
  return isStandbyHere || vms.find(id) || ports.storage.describeVolume(id) ? undefined : id
}

type Target = Pick<ReplicationConfig, 'targetHost' | 'targetPool'>

/** Where a new replica goes: that of encrypted disks to an encrypted pool. Throws `would_lose` if it cannot. */
export async function targetOf(
  { core, ports, vms }: Pick<ReplicationContext, 'core' | 'ports' | 'vms'>,
  { vmId, siteId, targetHost, targetPool }: Target & Pick<ReplicationConfig, 'vmId' | 'siteId'>,
): Promise<Target> {
  const vm = vms.find(vmId)
  const usedIds = vm?.config.disks.map(({ volumeId }) => ports.storage.describeVolume(volumeId)?.poolId ?? '') ?? []
  const used = await Promise.all(usedIds.map(id => readKind(core.store, poolKind).get(id)))
  if (vm === undefined || !used.some(pool => pool?.config.source?.encrypted)) return { targetHost, targetPool }
  const is = (wanted: string | null, ...names: string[]) =>
    wanted === null || names.some(name => name.toLowerCase() === wanted.toLowerCase())
  const { pools } = await ports.sites.call(siteId, LIST_TARGETS, { withEncryption: true })
  const places = pools
    .filter(({ id, name, hostId, hostName }) => is(targetHost, hostId, hostName) && is(targetPool, id, name))
    .filter(
      ({ id, hostId }) => siteId !== null || (!usedIds.includes(id) && (targetHost !== null || hostId !== vm.hostId)),
    )
  const place = places.find(({ encrypted }) => encrypted)
  if (place !== undefined) return { targetHost: place.hostId, targetPool: place.id }
  // Without any place, the target explains that.
  if (places.length > 0) checkLoss({ losses: [plainText({ kind: 'vms', id: vm.id, name: vm.name })] })
  return { targetHost, targetPool }
}

/** Has the target create the standby, once: a standby that is gone may have failed over, and must not come back. */
export async function attach(
  context: ReplicationContext,
  { id, config }: StoredReplication,
  signal?: AbortSignal,
): Promise<ReplicaLocation> {
  const { core, progress, ports } = context
  const { standby: known, seedVmId } = await progress.get(id)
  if (known !== null) return known
  const { vmId, siteId, targetHost, targetPool } = config
  const vm = context.vms.require(vmId)
  const sizes = context.vms
    .remainingDisks(vm.config)
    .map(({ volumeId }) => ports.storage.describeVolume(volumeId)?.sizeBytes ?? 0)
  const nics = vm.config.nics.map(async ({ mac, networkId }) => {
    const network =
      (await readKind(core.store, networkKind).header(networkId)) ??
      (await readKind(core.store, overlayNetworkKind).header(networkId))
    return { mac, network: network?.name ?? networkId }
  })
  const request = {
    id,
    vmId,
    vmName: vm.name,
    targetHost,
    targetPool,
    seedVmId,
    sizeBytes: sizes.reduce((sum, size) => sum + size, 0),
    maxLagSeconds: lagLimitOf(config),
    nics: await Promise.all(nics),
  }
  const standby = await ports.sites.call(siteId, ATTACH, request, { signal, timeoutMs: ATTACH_MS })
  await progress.change(id, { standby, sharesHost: standby.hostId === vm.hostId })
  return standby
}
