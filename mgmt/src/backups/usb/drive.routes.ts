import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { DiskParams, WipeDisk } from '../../storage/disks/disk.schema.ts'
import { nearTarget } from '../targets/target.routes.ts'
import type { TargetService } from '../targets/target.service.ts'
import { BackupDrive, BackupDriveParams, UsbDiskList } from './drive.schema.ts'
import type { DriveService } from './drive.service.ts'

export function driveRoutes(drives: DriveService, targets: TargetService): Routes {
  const writes = (verb: string) =>
    ({ permission: 'backups:write', audit: `backup-target.${verb}`, ...nearTarget(targets) }) as const

  return api => {
    const { route, task } = operationsOf(api, 'backups')

    route('GET /hosts/:id/usb-drives', {
      operationId: 'listUsbDrives',
      summary: 'List the USB drives that are connected to a host',
      response: UsbDiskList,
      permission: 'backups:read',
      sites: 'open',
      run: async ({ id }) => ({ items: await drives.list(id) }),
    })

    task('POST /hosts/:id/usb-drives/:disk/actions/format', {
      operationId: 'formatUsbDrive',
      summary: 'Erase a USB drive and format it for backups; `resourceId` is its id in a target',
      params: DiskParams,
      body: WipeDisk,
      permission: 'storage:write',
      sites: 'open',
      audit: 'host.format-usb-drive',
      run: async ({ id, disk, body, by }) => {
        const { task, drive } = await drives.format(id, disk, body.confirm, by)
        return { task, resourceId: drive }
      },
    })

    task('POST /backup-targets/:id/drives', {
      operationId: 'addBackupDrive',
      summary: 'Add a formatted USB drive to the rotation of a target',
      body: BackupDrive,
      ...writes('add-drive'),
      sites: 'open',
      run: async ({ id, body, by }) => await drives.add(await targets.require(id), body, by),
    })

    route('DELETE /backup-targets/:id/drives/:drive', {
      operationId: 'removeBackupDrive',
      summary: 'Remove a USB drive from the rotation of a target; its backups are kept',
      params: BackupDriveParams,
      ...writes('remove-drive'),
      sites: 'open',
      run: async ({ id, drive }) => await drives.remove(await targets.require(id), drive),
    })

    task('POST /backup-targets/:id/actions/eject', {
      operationId: 'ejectBackupDrive',
      summary: 'Eject the USB drive that a target uses, so that it can be unplugged',
      ...writes('eject'),
      sites: 'open',
      run: async ({ id, by }) => await drives.eject(await targets.require(id), by),
    })
  }
}
