import { readKind } from '../../core/kinds/kind-reader.ts'
import type { Store } from '../../core/store/store.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { snapshotKind } from '../../vms/snapshots/snapshot.kind.ts'

/** Each VM with its networks, including those that reverting to a snapshot would connect it to. */
export async function networkUsers(store: Store) {
  const snapshots = Map.groupBy(await readKind(store, snapshotKind).list(), ({ config }) => config.vmId)
  return (await readKind(store, vmKind).list()).map(vm => {
    const configs = [vm.config, ...(snapshots.get(vm.id) ?? []).map(({ config }) => config.vm)]
    return { vm, configs, networkIds: new Set(configs.flatMap(({ nics }) => nics.map(nic => nic.networkId))) }
  })
}
