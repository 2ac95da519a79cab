import type { Backup } from '../../backups/catalog/backup.schema.ts'
import type { Shown } from '../../core/api/access.ts'
import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { Permission } from '../../core/api/permissions.ts'
import { type InProject, projectIdOf } from '../../core/api/project-id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { Alert } from '../../model/alerts/alert.schema.ts'
import type { Caller } from '../caller.ts'
import * as shown from './views.rules.ts'

/** What a member of a project sees of a collection. An operation names its collection as `shows`. */
interface Visibility {
  /** Replaces the permission of the operation. */
  permission?: Permission
  /** Which items a list has; the operation applies it through `listedFor`. */
  lists(item: object, caller: Caller, permission: Permission): boolean
  /** Removes what concerns hosts and other projects from an item. */
  view?(item: object, caller: Caller): object
}

type Identified = InProject & { id: string }

/** Most resources of a large cluster are in other projects, which is the fastest to tell. */
const owned = (item: Identified, caller: Caller, permission: Permission) =>
  caller.projectsWith(permission).has(projectIdOf(item)) &&
  caller.allows(permission, [...caller.pathOf(item.id), projectIdOf(item)])
const available =
  (kind: string) =>
  ({ id }: Identified, caller: Caller) =>
    caller.seesRef({ kind, id })
const about =
  <T extends object>(idOf: (item: T) => string | undefined) =>
  (item: T, caller: Caller, permission: Permission) =>
    caller.allows(permission, caller.pathOf(idOf(item)))

const ofVm = about(({ vmId }: { vmId: string }) => vmId)

export const SHOWN: Readonly<Record<Shown, Visibility>> = {
  vms: { lists: owned },
  'deleted-items': { lists: owned },
  folders: { lists: owned },
  uploads: { lists: owned },
  'security-groups': { lists: owned },
  volumes: { lists: owned, view: shown.volume },
  projects: { lists: available('projects') },
  pools: { lists: available('pools'), view: shown.pool },
  images: { lists: available('images'), view: shown.image },
  networks: { lists: available('networks'), view: shown.network },
  snapshots: { lists: ofVm },
  'network-adapters': { lists: ofVm },
  'vm-loads': { lists: about(({ id }: Identified) => id) },
  alerts: { permission: 'vms:read', lists: about(({ resource }: Alert) => resource?.id) },
  exports: { lists: about(({ of }: { of: ResourceRef }) => of.id) },
  tasks: {
    lists: (task: Task, caller, permission) => caller.allows(permission, caller.pathOfTask(task)),
    view: shown.task,
  },
  backups: {
    lists: (backup: Backup, caller, permission) => caller.allows(permission, caller.pathOfBackup(backup)),
    view: shown.backup,
  },
}
