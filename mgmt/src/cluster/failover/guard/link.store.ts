import { readKind } from '../../../core/kinds/kind-reader.ts'
import type { Store } from '../../../core/store/store.ts'
import { vmKind } from '../../../model/vms/vm.kind.ts'
import { failoverStore } from '../failover.store.ts'
import { isMarked } from './guard.rules.ts'
import type { LeaseLink } from './guard.ts'

/** For the guard of a simulated host, which runs inside the service and uses its store. */
export function storeLink(store: Store, hostId: string): LeaseLink {
  const leases = failoverStore(store)
  return {
    async read() {
      await leases.catchUp(hostId)
      const found = await leases.storedLease(hostId)
      return { revision: found?.revision ?? 0, isFenced: found !== undefined && isMarked(found.lease) }
    },
    replace: (_cluster, lease, revision) => leases.replace(lease, revision),
    revisionOfVm: async (_cluster, vmId) => (await readKind(store, vmKind).header(vmId))?.revision ?? 0,
  }
}
