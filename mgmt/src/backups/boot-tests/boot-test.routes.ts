import type { FastifyRequest } from 'fastify'
import { accepted } from '../../core/api/accepted.ts'
import { HostChoice, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { BACKUP_PATH, refOf } from '../catalog/backup.routes.ts'
import { BackupBootTestStart, BackupParams } from '../catalog/backup.schema.ts'
import type { BackupService } from '../catalog/backup.service.ts'
import { nearTarget, requestorOf, tags } from '../targets/target.routes.ts'
import type { TargetService } from '../targets/target.service.ts'
import type { BootTestService } from './boot-test.service.ts'

export function bootTestRoutes(bootTests: BootTestService, backups: BackupService, targets: TargetService): Routes {
  const hostOfScreenshot = async (request: FastifyRequest) => {
    const params = BackupParams.safeParse(request.params).data
    return params && (await bootTests.hostOfScreenshot(refOf(params)))
  }
  return api => {
    api.post(
      `${BACKUP_PATH}/actions/boot-test`,
      {
        schema: {
          operationId: 'bootTestBackup',
          tags,
          summary: 'Start a temporary VM from a backup, without network, to see whether it boots',
          params: BackupParams,
          querystring: HostChoice,
          body: BackupBootTestStart,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'backups:write', audit: 'backup.boot-test', ...nearTarget(targets), servedBy: 'chosen' },
      },
      async (request, reply) => {
        const ref = refOf(request.params)
        const { vmId } = await backups.require(ref)
        return accepted(reply, (await bootTests.start(ref, vmId, request.body, requestorOf(request))).task)
      },
    )

    api.get(
      `${BACKUP_PATH}/screenshot`,
      {
        schema: {
          operationId: 'getBootTestScreenshot',
          tags,
          summary: 'Get the screen at the end of the boot test of a backup',
          params: BackupParams,
          produces: ['image/png'],
        },
        config: { permission: 'vms:console', servedBy: 'compute', hostOf: hostOfScreenshot },
      },
      async (request, reply) => {
        const png = await bootTests.screenshot(refOf(request.params))
        return reply.type('image/png').send(png)
      },
    )
  }
}
