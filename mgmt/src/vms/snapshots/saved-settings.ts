import { readKind } from '../../core/kinds/kind-reader.ts'
import { hostKind } from '../../host/overview/host.kind.ts'
import { imagesOf, isImageHere } from '../context/vm.media.ts'
import { type UsableSettings, usableSettings } from './saved-settings.rules.ts'
import type { SnapshotContext } from './snapshot.context.ts'
import type { StoredSnapshot } from './snapshot.store.ts'

/** The settings of a snapshot, as far as this host can provide them. */
export async function savedSettings(context: SnapshotContext, { config }: StoredSnapshot): Promise<UsableSettings> {
  const { vms, storage, networks } = context
  const vm = vms.require(config.vmId)
  const missingIds = new Set<string>()
  for (const id of imagesOf(config.vm)) if (!(await isImageHere(id, storage))) missingIds.add(id)
  for (const { networkId } of config.vm.nics) if (!(await networks.isAvailable(networkId))) missingIds.add(networkId)
  return usableSettings(config.vm, vm.config, { missingIds, isOtherHost: (config.takenOn ?? vm.hostId) !== vm.hostId })
}

/** Why the memory of a snapshot cannot be loaded on this host; undefined if it can, or if there is none. */
export async function whyNoResume(context: SnapshotContext, snapshot: StoredSnapshot): Promise<string | undefined> {
  const { vms, storage, networks } = context
  const { vmId, memory, takenOn, vm: saved } = snapshot.config
  if (!memory || snapshot.phase !== 'ready') return undefined
  const vm = vms.require(vmId)
  if (!(await storage.layers.hasState(snapshot.id, 'memory'))) {
    const host =
      takenOn !== undefined && takenOn !== vm.hostId && (await readKind(vms.core.store, hostKind).header(takenOn))
    return host
      ? `The memory of this snapshot is on ${host.name}. To use it, migrate the VM there.`
      : 'The memory of this snapshot is not on this host.'
  }
  for (const { networkId } of saved.nics)
    if (!(await networks.isAvailable(networkId))) return 'The memory of this snapshot needs a network that was deleted.'
  const { vmName = vm.name } = snapshot.config
  if (![...vms.observer.all()].some(({ id, name }) => id !== vmId && name === vmName)) return undefined
  return `The memory of this snapshot can only be loaded under the name "${vmName}", which another VM on this host now has. To use it, rename that VM, and restart it if it is running.`
}
