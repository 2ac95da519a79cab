import type { Permission } from '../core/api/permissions.ts'
import { type InProject, projectIdOf } from '../core/api/project-id.ts'
import { collectionNamed } from '../core/kinds/registry.ts'
import type { Task } from '../core/tasks/task.schema.ts'
import { isAvailableIn } from '../model/projects/sharing.rules.ts'
import type { Path, Rights } from './grants/rights.rules.ts'
import type { Inventory, Item } from './inventory.ts'
import type { Policy } from './policy.ts'

/** Those who work in any part of a project need to see these, also if they are only shared with it. */
const USED_BY_PROJECTS = new Set(['projects', 'pools', 'networks', 'images'])

/** Settings, and kinds that only a newer version knows, are for administrators. */
export const readPermissionOf = (kind: string): Permission => collectionNamed(kind)?.permissions.read ?? 'settings:read'

export type Caller = ReturnType<typeof callerWith>

/** Rights applied to the resources that exist at this moment. */
export function callerWith(rights: Rights, inventory: Inventory, { projects }: Pick<Policy, 'projects'>) {
  const has = (permission: Permission) => rights.allows(permission, [])
  const pathOf = (id: string | undefined): Path => {
    const item = inventory.find(id ?? '')
    return item === undefined ? [] : inventory.pathOf(item)
  }
  const known = new Map<Permission, Set<string>>()
  /** The projects in some part of which the caller was granted a permission. */
  const projectsWith = (permission: Permission): ReadonlySet<string> => {
    let ids = known.get(permission)
    if (ids === undefined) {
      const paths = [...rights.scopesOf(permission)].map(pathOf).filter(path => rights.allows(permission, path))
      ids = new Set(paths.flatMap(path => path.slice(-1)))
      known.set(permission, ids)
    }
    return ids
  }
  const sees = (item: Item | undefined): boolean => {
    if (item === undefined) return false
    const permission = readPermissionOf(item.kind)
    if (rights.allows(permission, inventory.pathOf(item))) return true
    return (
      USED_BY_PROJECTS.has(item.kind) && [...projectsWith(permission)].some(id => isAvailableIn(projects.get(id), item))
    )
  }
  return {
    has,
    allows: rights.allows,
    pathOf,
    projectsWith,
    sees,
    seesRef: ({ kind, id }: { kind: string; id: string }) => has(readPermissionOf(kind)) || sees(inventory.find(id)),
    /** The first target is what a task acts on. Only one host knows an upload, but all know the image that it becomes. */
    pathOfTask({ targets: [first, second] }: Task): Path {
      const path = pathOf(first?.id)
      return path.length === 0 && first?.kind === 'uploads' ? pathOf(second?.id) : path
    },
    /** A backup stays in the project in which it was made. */
    pathOfBackup(backup: InProject & { vmId: string }): Path {
      const [path, projectId] = [pathOf(backup.vmId), projectIdOf(backup)]
      return path.at(-1) === projectId ? path : [projectId]
    },
  }
}
