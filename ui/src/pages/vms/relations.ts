import type { Vm, VmIngress, VmRelations } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { read } from '../../api/query.ts'
import { askEach, ifSupported } from '../../plan/check.ts'
import type { Plan, PlanStep } from '../../plan/plan.ts'
import { succeeded } from '../../plan/remedies.ts'
import { plural } from '../../util/units.ts'
import type { Deletion } from '../recycle-bin/undo.ts'
import { type BulkResult, inBulk } from './bulk.ts'
import { vmApi } from './vm-api.ts'

/* What depends on VMs, as the service reports it, and what their deletion does to that. */

export const relationsQuery = (id: string) =>
  read(['vms', 'one', id, 'relations'], '/vms/{id}/relations', { params: { id } })

export type Related = VmRelations & { vm: Pick<Vm, 'id' | 'name'> }

const NONE: VmRelations = { linkedClones: [], cloneSources: [], snapshots: [], ingress: [], problem: null }

export const readRelations = (vms: readonly Related['vm'][]): Promise<Related[]> =>
  askEach(vms, async vm => ({
    vm,
    ...((await ifSupported(api('GET', '/vms/{id}/relations', { params: { id: vm.id } }))) ?? NONE),
  }))

export const INGRESS_LABELS: Record<VmIngress['type'], string> = {
  'floating-ip': 'Floating IP',
  'port-forward': 'Port forward',
  'load-balancer': 'Load balancer',
  route: 'Static route',
}

export const addressOf = ({ address, ports, protocol = 'tcp' }: VmIngress): string =>
  ports === undefined ? address : `${address}:${ports} ${protocol.toUpperCase()}`

/** The linked clones that are not deleted themselves. */
export function remainingClones(all: readonly Related[]): VmRelations['linkedClones'] {
  const clones = new Map(all.flatMap(({ linkedClones }) => linkedClones.map(clone => [clone.id, clone] as const)))
  for (const { vm } of all) clones.delete(vm.id)
  return [...clones.values()]
}

/** The VMs in groups that can be deleted together, each before the sources of its linked clones. */
export function inDeletionOrder(all: readonly Related[]): Related[][] {
  const ids = new Set(all.map(({ vm }) => vm.id))
  const { first = [], later = [] } = Object.groupBy(all, ({ linkedClones }) =>
    linkedClones.some(({ id }) => ids.has(id)) ? 'later' : 'first',
  )
  // VMs that have swapped disks can be each other's source. The service refuses them.
  return first.length === 0 || later.length === 0 ? [[...all]] : [first, ...inDeletionOrder(later)]
}

/** Deletes VMs. A source waits until its linked clones are gone, because the service refuses it until then. */
export async function deleteAll(
  all: readonly Related[],
  withDisks: boolean,
): Promise<BulkResult & { deletions: Deletion[] }> {
  const result: BulkResult & { deletions: Deletion[] } = { done: 0, failed: [], deletions: [] }
  const cloneIds = new Set(all.flatMap(({ linkedClones }) => linkedClones.map(({ id }) => id)))
  for (const group of inDeletionOrder(all)) {
    const taskIds: string[] = []
    const { done, failed } = await inBulk(
      group.map(({ vm }) => vm),
      async ({ id }) => {
        const { taskId } = await vmApi.delete(id, withDisks)
        result.deletions.push({ id, taskId })
        if (cloneIds.has(id)) taskIds.push(taskId)
      },
    )
    // A task that fails reports that itself, and the refusal of its source names the clone.
    for (const id of taskIds) await succeeded(id).catch(() => {})
    result.done += done
    result.failed.push(...failed)
  }
  return result
}

export function deletionPlan(all: readonly Related[]): Plan {
  const of = (vm: Related['vm']) => (all.length > 1 ? vm.name : undefined)
  const clones = remainingClones(all)
  const snapshots = all.flatMap(({ vm, snapshots }) => snapshots.map(each => ({ ...each, detail: of(vm) })))
  const ingress = (title: string, isWanted: (each: VmIngress) => boolean): PlanStep => {
    const entries = all.flatMap(each => each.ingress).filter(isWanted)
    const items = entries.map(each => ({
      id: `${each.router.id} ${addressOf(each)}`,
      name: `${INGRESS_LABELS[each.type]} ${addressOf(each)}`,
      detail: each.router.name,
    }))
    return { kind: 'remove', title, items: [...new Map(items.map(item => [item.id, item])).values()] }
  }
  const isReserved = ({ type }: VmIngress) => type === 'floating-ip' || type === 'port-forward'
  return {
    steps: [
      {
        kind: 'keep',
        title: `${plural(clones.length, 'linked clone')} ${clones.length === 1 ? 'needs' : 'need'} the disks`,
        items: clones,
      },
      {
        kind: 'remove',
        title: `${plural(snapshots.length, 'snapshot')} ${snapshots.length === 1 ? 'is' : 'are'} deleted`,
        items: snapshots,
      },
      ingress('These addresses will lead nowhere, and stay reserved', each => each.isOnlyTarget && isReserved(each)),
      ingress(
        'These lose their only target, which degrades the router',
        each => each.isOnlyTarget && !isReserved(each),
      ),
      ingress('These lose one of their targets', each => !each.isOnlyTarget),
    ],
    findings: [],
    warnings: [...new Set(all.flatMap(({ problem }) => problem ?? []))],
  }
}
