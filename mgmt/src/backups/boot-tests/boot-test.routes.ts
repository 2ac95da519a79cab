import type { FastifyRequest } from 'fastify'
import { HostChoice } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { BACKUP_PATH, refOf } from '../catalog/backup.routes.ts'
import { BackupBootTestStart, BackupParams } from '../catalog/backup.schema.ts'
import type { BackupService } from '../catalog/backup.service.ts'
import { nearTarget } from '../targets/target.routes.ts'
import type { TargetService } from '../targets/target.service.ts'
import type { BootTestService } from './boot-test.service.ts'

export function bootTestRoutes(bootTests: BootTestService, backups: BackupService, targets: TargetService): Routes {
  const hostOfScreenshot = async (request: FastifyRequest) => {
    const params = BackupParams.safeParse(request.params).data
    return params && (await bootTests.hostOfScreenshot(refOf(params)))
  }
  return api => {
    const { route, task } = operationsOf(api, 'backups')

    task(`POST ${BACKUP_PATH}/actions/boot-test`, {
      operationId: 'bootTestBackup',
      summary: 'Start a temporary VM from a backup, without network, to see whether it boots',
      params: BackupParams,
      query: HostChoice,
      body: BackupBootTestStart,
      permission: 'backups:write',
      ...nearTarget(targets),
      sites: 'open',
      audit: 'backup.boot-test',
      servedBy: 'chosen',
      run: async ({ params, body, by }) => {
        const ref = refOf(params)
        const { vmId } = await backups.require(ref)
        return (await bootTests.start(ref, vmId, body, by)).task
      },
    })

    route(`GET ${BACKUP_PATH}/screenshot`, {
      operationId: 'getBootTestScreenshot',
      summary: 'Get the screen at the end of the boot test of a backup',
      params: BackupParams,
      produces: ['image/png'],
      permission: 'vms:console',
      sites: 'open',
      members: 'backup',
      servedBy: 'compute',
      hostOf: hostOfScreenshot,
      run: async ({ params, reply }) => {
        const png = await bootTests.screenshot(refOf(params))
        return reply.type('image/png').send(png)
      },
    })
  }
}
