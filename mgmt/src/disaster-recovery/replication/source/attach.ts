import { ApiError } from '../../../core/api/errors.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { networkKind, overlayNetworkKind } from '../../../network/network.kind.ts'
import { standbyKind } from '../../standby/standby.kind.ts'
import { ATTACH, FIND_STANDBY } from '../protocol.rules.ts'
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
