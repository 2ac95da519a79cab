import { readKind } from '../../core/kinds/kind-reader.ts'
import { suffixedName } from '../../core/store/own.ts'
import type { ReturningVm } from '../../vms/recoverable/recoverable.port.ts'
import type { StandbyContext } from './standby.context.ts'
import { type StoredStandby, standbyKind } from './standby.kind.ts'
import { sameName } from './standby.rules.ts'

/** A replica has a suffix if a VM of another project or site had its name among the standby VMs. */
function vmNameOf({ id, name }: StoredStandby): string {
  const stem = name.slice(0, name.lastIndexOf('-'))
  return suffixedName(stem, id) === name ? stem : name
}

/** The VMs of this site that a reversed replication has turned into replicas. */
export async function returningVms({ core, vms, standbys }: StandbyContext, wantedName?: string) {
  const found: ReturningVm[] = []
  for (const standby of await readKind(core.store, standbyKind).list()) {
    const { replication, sourceVmId: id } = standby.config
    const name = vmNameOf(standby)
    if (!replication?.siteId || !sameName(name, wantedName ?? name) || vms.find(id)) continue
    const { formerVm, abandonedAt, failedOverAt } = await standbys.get(standby)
    if (formerVm === undefined || abandonedAt || failedOverAt) continue
    const { projectId, config } = formerVm
    found.push({ id, name, projectId, folderId: config.folderId ?? undefined, standbyName: standby.name })
  }
  return found
}
