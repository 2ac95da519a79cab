import { readKind } from '../../../core/kinds/kind-reader.ts'
import { networkKind, overlayNetworkKind } from '../../../network/network.kind.ts'
import { ATTACH } from '../protocol.rules.ts'
import type { ReplicationContext } from '../replication.context.ts'
import type { StoredReplication } from '../replication.kind.ts'
import { lagLimitOf } from '../replication.rules.ts'
import type { ReplicaLocation } from '../replication.schema.ts'

/** The target may have to delete the VM whose disks it reuses. */
export const ATTACH_MS = 120_000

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
