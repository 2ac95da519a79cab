import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { DiskParams, WipeDisk } from '../../host/disks/disk.schema.ts'
import { nearTarget, requestorOf, tags } from '../targets/target.routes.ts'
import type { TargetService } from '../targets/target.service.ts'
import { BackupDrive, BackupDriveParams, UsbDiskList } from './drive.schema.ts'
import type { DriveService } from './drive.service.ts'

export function driveRoutes(drives: DriveService, targets: TargetService): Routes {
  const writes = (verb: string) =>
    ({ permission: 'backups:write', audit: `backup-target.${verb}`, ...nearTarget(targets) }) as const

  return api => {
    api.get(
      '/hosts/:id/usb-drives',
      {
        schema: {
          operationId: 'listUsbDrives',
          tags,
          summary: 'List the USB drives that are connected to a host',
          params: IdParams,
          response: { 200: UsbDiskList },
        },
        config: { permission: 'backups:read' },
      },
      async ({ params }) => ({ items: await drives.list(params.id) }),
    )

    api.post(
      '/hosts/:id/usb-drives/:disk/actions/format',
      {
        schema: {
          operationId: 'formatUsbDrive',
          tags,
          summary: 'Erase a USB drive and format it for backups; `resourceId` is its id in a target',
          params: DiskParams,
          body: WipeDisk,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'storage:write', audit: 'host.format-usb-drive' },
      },
      async (request, reply) => {
        const { id, disk } = request.params
        const { task, drive } = await drives.format(id, disk, request.body.confirm, requestorOf(request))
        return accepted(reply, task, drive)
      },
    )

    api.post(
      '/backup-targets/:id/drives',
      {
        schema: {
          operationId: 'addBackupDrive',
          tags,
          summary: 'Add a formatted USB drive to the rotation of a target',
          params: IdParams,
          body: BackupDrive,
          response: { 202: TaskAccepted },
        },
        config: writes('add-drive'),
      },
      async (request, reply) =>
        accepted(reply, await drives.add(await targets.require(request.params.id), request.body, requestorOf(request))),
    )

    api.delete(
      '/backup-targets/:id/drives/:drive',
      {
        schema: {
          operationId: 'removeBackupDrive',
          tags,
          summary: 'Remove a USB drive from the rotation of a target; its backups are kept',
          params: BackupDriveParams,
          response: { 204: z.null() },
        },
        config: writes('remove-drive'),
      },
      async ({ params }, reply) => {
        await drives.remove(await targets.require(params.id), params.drive)
        return reply.code(204).send(null)
      },
    )

    api.post(
      '/backup-targets/:id/actions/eject',
      {
        schema: {
          operationId: 'ejectBackupDrive',
          tags,
          summary: 'Eject the USB drive that a target uses, so that it can be unplugged',
          params: IdParams,
          response: { 202: TaskAccepted },
        },
        config: writes('eject'),
      },
      async (request, reply) =>
        accepted(reply, await drives.eject(await targets.require(request.params.id), requestorOf(request))),
    )
  }
}
