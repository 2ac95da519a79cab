import type { Alert } from '../../alerts/alert.schema.ts'
import type { Backup } from '../../backups/catalog/backup.schema.ts'
import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { Permission } from '../../core/api/permissions.ts'
import { type InProject, projectIdOf } from '../../core/api/project-id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { Caller } from '../caller.ts'
import * as shown from './views.rules.ts'

/**
 * The operations that a grant on a project, folder or VM can allow. All others require their permission on the
 * installation, so a new route is closed to members until it is listed here.
 */
export interface Operation {
  /**
   * Where the permission is needed.
   * - `resource`: on the one in the path
   * - `visible`: the same, but it is enough that the resource is shared with the caller's project
   * - `container`: on the project or folder of the resource in the path, where its clone is created
   * - `new`: on the project or folder in the body
   * - `task`, `export`, `backup`: on the resource that it is of
   * - `any`: anywhere; the response is filtered, or the same for everyone
   */
  on: 'resource' | 'visible' | 'container' | 'new' | 'task' | 'export' | 'backup' | 'any'
  /** Replaces the permission of the route. */
  permission?: Permission
  /** The route applies it through `listedFor`. */
  lists?(item: object, caller: Caller, permission: Permission): boolean
  /** Removes what concerns hosts and other projects from the response, or from each of its items. */
  view?(item: object, caller: Caller): object
}

const each = (operation: Operation, ...ids: string[]) =>
  ids.flatMap(line => line.split(' ')).map(id => [id, operation] as const)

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

export const OPERATIONS: ReadonlyMap<string, Operation> = new Map([
  ...each({ on: 'any' }, 'followEvents listCloudImages previewVmImport readOvf'),
  ...each({ on: 'new' }, 'createVm importVm createFolder createVolume createUpload importImage createSecurityGroup'),
  ...each({ on: 'container' }, 'cloneVm cloneVolume'),
  ...each(
    { on: 'resource' },
    'getVm updateVm deleteVm exportVm getVmUserData getVmMetrics moveVmDisks getVmRelations previewVmClone',
    'startVm shutdownVm stopVm rebootVm resetVm bootVmOnce pauseVm resumeVm',
    'openSerialConsole openVncConsole createVmViewerFile getVmScreenshot',
    'addVmDisk updateVmDisk removeVmDisk addVmNic updateVmNic removeVmNic',
    'prepareVmForVirtio switchVmToVirtio undoVmVirtioSwitch',
    'getVmSecureBoot updateVmCertificates getVmWindowsSetup discardVmWindowsSetup',
    'getGuest addGuestSshKeys freezeGuest thawGuest runGuestCommand setGuestPassword setGuestTime',
    'readGuestFile writeGuestFile',
    'listVmSnapshots createVmSnapshot updateVmSnapshot deleteVmSnapshot revertToVmSnapshot',
    'getSnapshotSchedule setSnapshotSchedule deleteSnapshotSchedule',
    'getFolder updateFolder deleteFolder',
    'deleteVolume exportVolume moveVolume previewVolumeMove deleteImage',
    'getUpload appendUpload completeUpload resumeUpload cancelUpload',
    'deleteNetwork getSecurityGroup updateSecurityGroup deleteSecurityGroup',
    'listSecurityGroupHits getSecurityGroupLog',
    'getProjectQuota getProjectUsage exportProjectUsage',
  ),
  ...each({ on: 'any', lists: owned }, 'listVms listFolders listUploads listSecurityGroups'),
  ...each({ on: 'any', lists: about(({ vmId }: { vmId: string }) => vmId) }, 'listSnapshots listNetworkAdapters'),
  ...each({ on: 'any', lists: about(({ id }: Identified) => id) }, 'listVmLoads'),
  ...each({ on: 'any', permission: 'vms:read', lists: about(({ resource }: Alert) => resource?.id) }, 'listAlerts'),

  ...each({ on: 'any', lists: available('projects') }, 'listProjects'),
  ...each({ on: 'visible' }, 'getProject'),

  ...each({ on: 'any', view: shown.pool, lists: available('pools') }, 'listPools'),
  ...each({ on: 'visible', view: shown.pool }, 'getPool'),

  ...each({ on: 'any', view: shown.volume, lists: owned }, 'listVolumes'),
  ...each({ on: 'resource', view: shown.volume }, 'getVolume updateVolume'),

  ...each({ on: 'any', view: shown.image, lists: available('images') }, 'listImages'),
  ...each({ on: 'visible', view: shown.image }, 'getImage'),
  ...each({ on: 'resource', view: shown.image }, 'updateImage'),

  ...each({ on: 'any', view: shown.network, lists: available('networks') }, 'listNetworks'),
  ...each({ on: 'visible', view: shown.network }, 'getNetwork'),
  ...each({ on: 'new', view: shown.network }, 'createNetwork'),
  ...each({ on: 'resource', view: shown.network }, 'updateNetwork'),

  ...each(
    {
      on: 'any',
      view: shown.task,
      lists: (task: Task, caller, permission) => caller.allows(permission, caller.pathOfTask(task)),
    },
    'listTasks',
  ),
  ...each({ on: 'task', view: shown.task }, 'getTask cancelTask'),

  ...each({ on: 'any', lists: about(({ of }: { of: ResourceRef }) => of.id) }, 'listExports'),
  ...each({ on: 'export' }, 'getExport downloadExport deleteExport'),

  ...each(
    {
      on: 'any',
      view: shown.backup,
      lists: (backup: Backup, caller, permission) => caller.allows(permission, caller.pathOfBackup(backup)),
    },
    'listBackups',
  ),
  ...each({ on: 'backup', view: shown.backup }, 'getBackup'),
  ...each({ on: 'backup' }, 'restoreBackup getBootTestScreenshot'),
])
