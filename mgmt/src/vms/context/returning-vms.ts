import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { type InProject, isSameProject } from '../../core/api/project-id.ts'

/** A VM that runs at another site and is replicated back. It keeps its name and its folder here until its failback. */
export interface ReturningVm extends InProject {
  id: string
  name: string
  folderId: string | undefined
  standbyName: string
}

/** With `name`, only those that return under it. */
export type ReturningVms = (name?: string) => Promise<ReturningVm[]>

export async function refuseReservedName(returning: ReturningVms, vm: InProject & { name: string; id?: string }) {
  const holder = (await returning(vm.name)).find(each => each.id !== vm.id && isSameProject(each, vm))
  if (holder === undefined) return
  const message = `The name "${holder.name}" belongs to a VM that runs at another site, and returns with its failback. Choose another name.`
  throw new ApiError('name_taken', message, { details: { name: vm.name } })
}

export async function refuseReservedFolder(
  returning: ReturningVms,
  folder: { id: string; name: string },
  { isMember }: Requestor,
) {
  const holder = (await returning()).find(({ folderId }) => folderId === folder.id)
  if (holder === undefined) return
  const advice = isMember ? 'Wait for that.' : `Wait for that, or delete the standby VM "${holder.standbyName}".`
  throw new ApiError('in_use', `"${holder.name}" returns to the folder "${folder.name}" with its failback. ${advice}`)
}
