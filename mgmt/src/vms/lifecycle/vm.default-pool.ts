import { ApiError } from '../../core/api/errors.ts'
import { type InProject, projectIdOf } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openSingleton } from '../../core/kinds/record-store.ts'
import { failoverSettingsRecord } from '../../model/members/failover.kind.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import { isPoolAvailableIn } from '../../model/projects/sharing.rules.ts'
import type { VmCreate } from '../../model/vms/vm.schema.ts'
import { poolForProtectedVm } from '../../storage/pools/default-pool.rules.ts'
import { type Caller, mayUsePool } from '../restrictions/restrictions.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'

/** The pools of new disks whose request names none. Undefined stands for the local storage of the host. */

type Context = Pick<VmContext, 'core' | 'tools'>

/** A shared pool of its project while high availability is on, unless the VM opts out. */
export async function poolForNewVm(
  { core: { store }, tools }: Context,
  vm: InProject & Pick<VmCreate, 'restartElsewhere'>,
): Promise<string | undefined> {
  if (vm.restartElsewhere === false || !(await openSingleton(store, failoverSettingsRecord).get())?.value.enabled)
    return undefined
  const project = await readKind(store, projectKind).get(projectIdOf(vm))
  const pools = await tools.storage.listPools()
  return poolForProtectedVm(pools.filter(pool => isPoolAvailableIn(project, pool)))?.id
}

/** The request with a pool for each new disk: that of its first disk. */
export async function withDefaultPools(context: Context, wanted: VmCreate): Promise<VmCreate> {
  const [first] = wanted.disks
  if (first === undefined || wanted.disks.every(disk => disk.volumeId ?? disk.poolId)) return wanted
  const poolId = first.volumeId
    ? await usablePoolOf(context, wanted, first.volumeId, { isMember: wanted.projectId !== undefined })
    : (first.poolId ?? (await poolForNewVm(context, wanted)))
  if (poolId === undefined) return wanted
  return { ...wanted, disks: wanted.disks.map(disk => ((disk.volumeId ?? disk.poolId) ? disk : { ...disk, poolId })) }
}

/** The pool of the first disk, so that the VM stays as encrypted and as protected as it is. */
export async function poolForNewDisk(context: Context, vm: StoredVm, by: Caller): Promise<string | undefined> {
  const [first] = vm.config.disks
  if (first !== undefined) return await usablePoolOf(context, vm, first.volumeId, by)
  return await poolForNewVm(context, { projectId: vm.projectId, restartElsewhere: vm.config.restartElsewhere })
}

async function usablePoolOf({ core, tools }: Context, vm: InProject, volumeId: string, by: Caller) {
  const poolId = tools.storage.describeVolume(volumeId)?.poolId
  if (poolId === undefined || (await mayUsePool(core.store, vm, poolId, by))) return poolId
  const message = 'The pool of the first disk is not shared with the project. Choose a pool for the new disk.'
  throw new ApiError('invalid_request', message, { details: { field: 'poolId' } })
}
