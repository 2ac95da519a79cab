import { ApiError } from '../../core/api/errors.ts'
import { isSameProject } from '../../core/api/project-id.ts'
import type { StoredDiskLimits } from '../../model/hardware/hardware.schema.ts'
import { isPoolAvailableIn } from '../../model/projects/sharing.rules.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import type { RouterConfig } from '../../network/routers/router.schema.ts'
import { isMember as hasMember, isInGroup } from '../../network/security/membership.rules.ts'
import type { SecurityGroupConfig } from '../../network/security/security-group.schema.ts'
import type { SnapshotConfig } from '../../vms/snapshots/snapshot.kind.ts'
import type { Item } from '../inventory.ts'
import { type Call, type CheckContext, lacks } from './context.ts'
import { raisesLimit, type SetField } from './fields.rules.ts'
import type { Fields } from './subject.ts'

/** What a member's request does to resources that it does not name. */

const configOf = <C>({ inventory }: CheckContext, id: unknown) => inventory.find(String(id))?.config as C | undefined

/** What an administrator has set. A volume keeps the limits of the disk that it was, so detaching it does not remove them. */
function ceilingOf(context: CheckContext, subject: Item | undefined, { name, parent, current }: SetField): unknown {
  if (name === 'cpuLimitPercent') return (subject?.config as VmConfig | undefined)?.cpuLimitCeiling
  return ((current ?? configOf<Fields>(context, parent.volumeId)?.limits) as StoredDiskLimits | undefined)?.ceiling
}

export function refuseRaisedLimits(
  context: CheckContext,
  projectId: string,
  subject: Item | undefined,
  fields: readonly SetField[],
): void {
  if (context.policy.projects.get(projectId)?.config.membersRaiseLimits) return
  for (const field of fields.filter(({ mark }) => mark?.lowest !== undefined)) {
    const ceiling = ceilingOf(context, subject, field)
    // A limit can be above its ceiling from the time when the project allowed that.
    if (!raisesLimit(field) && field.current !== undefined) continue
    if (!raisesLimit({ ...field, current: ceiling })) continue
    const message = `An administrator has set ${field.name} to ${JSON.stringify(ceiling)}. You can choose a lower limit, but not a higher one or none.`
    throw new ApiError('forbidden', message, { details: { field: field.name, ceiling } })
  }
}

/** The volumes whose pools get more data. A clone is created beside its source, unless the request names a pool. */
function volumesThatGrow(context: CheckContext, { operation }: Call, subject: Item, body: Fields): string[] {
  const isCloned = operation?.on === 'container' && body.poolId === undefined
  if (subject.kind === 'volumes') {
    const isEnlarged =
      operation?.on === 'resource' && Number(body.sizeBytes) > Number((subject.config as Fields).sizeBytes)
    return isCloned || isEnlarged ? [subject.id] : []
  }
  if (!isCloned) return []
  const { disks } = configOf<SnapshotConfig>(context, body.snapshotId)?.vm ?? (subject.config as VmConfig)
  return disks.map(({ volumeId }) => volumeId)
}

export function refuseUnsharedPools(context: CheckContext, call: Call, subject: Item, body: Fields): void {
  const project = context.policy.projects.get(subject.projectId ?? '')
  for (const volumeId of volumesThatGrow(context, call, subject, body)) {
    const poolId = configOf<{ poolId: string }>(context, volumeId)?.poolId ?? ''
    const config = configOf<{ source?: unknown }>(context, poolId)
    if (config === undefined || isPoolAvailableIn(project, { id: poolId, config })) continue
    throw new ApiError(
      'invalid_request',
      `A disk is in a pool that is not shared with the project "${project?.name}". Choose another pool or move the disk there, or have its pool shared.`,
      { details: { field: 'poolId' } },
    )
  }
}

/** Tags make a VM a member of security groups and a backend of load balancers, which belong to the whole project. */
export function refuseRetagging(
  { inventory }: CheckContext,
  { caller, permission }: Call,
  vm: Item,
  body: Fields,
): void {
  if (vm.kind !== 'vms' || !Array.isArray(body.tags) || caller.allows(permission, [vm.projectId ?? ''])) return
  const before = { vmId: vm.id, projectId: vm.projectId, tags: (vm.config as VmConfig).tags }
  const after = { ...before, tags: body.tags }
  // Whoever can create VMs in a folder can give those any tag.
  const mayJoin = caller.allows(permission, inventory.pathOf(vm).slice(1))
  const isRefused = (isIn: (candidate: typeof before) => boolean) =>
    isIn(before) ? !isIn(after) : isIn(after) && !mayJoin
  for (const item of inventory.existing()) {
    const balancers = item.kind === 'routers' ? (item.config as RouterConfig).loadBalancers : []
    const group = { ...item, config: item.config as SecurityGroupConfig }
    if (item.kind === 'security-groups' && isRefused(candidate => isInGroup(group, candidate)))
      throw lacks(permission, 'on the project, to change the tags that select the security groups of this VM')
    for (const { tags } of balancers.filter(balancer => isSameProject(balancer, vm)))
      if (isRefused(candidate => hasMember({ vmIds: [], tags }, candidate)))
        throw lacks(permission, 'on the project, to change the tags that select the load balancers of this VM')
  }
}
