import { ApiError } from '../../core/api/errors.ts'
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

/** `namesakes` return under the name of `vm`. */
export function refuseReservedName(namesakes: readonly ReturningVm[], vm: InProject & { name: string; id?: string }) {
  const holder = namesakes.find(each => each.id !== vm.id && isSameProject(each, vm))
  if (holder === undefined) return
  const message = `The name "${holder.name}" belongs to a VM that runs at another site, and returns with its failback. Choose another name.`
  throw new ApiError('name_taken', message, { details: { name: vm.name } })
}

export function refuseReservedFolder(
  returning: readonly ReturningVm[],
  folder: { id: string; name: string },
  { isMember }: { isMember?: boolean | undefined },
) {
  const holder = returning.find(({ folderId }) => folderId === folder.id)
  if (holder === undefined) return
  const advice = isMember ? 'Wait for that.' : `Wait for that, or delete the standby VM "${holder.standbyName}".`
  throw new ApiError('in_use', `"${holder.name}" returns to the folder "${folder.name}" with its failback. ${advice}`)
}
