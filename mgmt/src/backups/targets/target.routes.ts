import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { requestorOf } from '../../core/api/access.ts'
import { DryRunQuery, NamedListQuery } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { paginate } from '../../core/api/page.ts'
import { checkTimeZone } from '../../core/api/schedule-checks.ts'
import { isDryRun } from '../../core/http/dry-run.ts'
import { BackupsCopy, BackupsDelete } from '../catalog/backup.schema.ts'
import { UsbBackupLocation } from '../usb/drive.schema.ts'
import type { MaintenanceService } from './maintenance.service.ts'
import {
  BackupTarget,
  BackupTargetCreate,
  BackupTargetList,
  BackupTargetUpdate,
  PoolBackupLocation,
} from './target.schema.ts'
import type { TargetService } from './target.service.ts'

export const tags = ['backups']
export { requestorOf }

/** For a route below `/backup-targets/:id`: it is served by a host that reaches the target. */
export const nearTarget = (targets: TargetService) =>
  ({
    servedBy: 'compute',
    hostOf: ({ params }: FastifyRequest) => targets.hostOf((params as { id: string }).id),
  }) as const

const ACTIONS = [
  ['maintain', 'Run the daily maintenance now: partial verification, retention and pruning'],
  ['verify', 'Read back and verify all data of a backup target'],
  ['repair', 'Discard damaged data, so that the next backups store it again'],
  ['rescan', 'Read the list of backups from the target again'],
] as const

const OnOneHost = z.object({ location: z.union([PoolBackupLocation, UsbBackupLocation]) })

export function targetRoutes(targets: TargetService, maintenance: MaintenanceService): Routes {
  const path = '/backup-targets'
  const reads = { permission: 'backups:read' } as const
  const writes = (verb: string) => ({ permission: 'backups:write', audit: `backup-target.${verb}` }) as const
  const hostOf = async (_request: FastifyRequest, body: unknown) => {
    const location = OnOneHost.safeParse(body).data?.location
    return location && (await targets.hostOfLocation(location))
  }
  const hostOfCopy = async (request: FastifyRequest, body: unknown) => {
    const to = BackupsCopy.safeParse(body).data
    return (await nearTarget(targets).hostOf(request)) ?? (to && (await targets.hostOf(to.backupTargetId)))
  }

  return api => {
    const { route, task } = operationsOf(api, 'backups')

    route(`GET ${path}`, {
      operationId: 'listBackupTargets',
      summary: 'List backup targets',
      query: NamedListQuery,
      response: BackupTargetList,
      ...reads,
      sites: 'open',
      run: async ({ query }) => paginate(await targets.list(), query, ({ id }) => id),
    })

    task(`POST ${path}`, {
      operationId: 'createBackupTarget',
      summary: 'Test a location, and create or connect the repository there',
      body: BackupTargetCreate,
      ...writes('create'),
      sites: 'open',
      servedBy: 'chosen',
      hostOf,
      run: async ({ body, by }) => {
        checkTimeZone('maintenance.', body.maintenance)
        const { task, id } = await targets.create(body, by)
        return { task, resourceId: id }
      },
    })

    route(`GET ${path}/:id`, {
      operationId: 'getBackupTarget',
      summary: 'Get a backup target',
      response: BackupTarget,
      sets: ['ETag'],
      ...reads,
      sites: 'open',
      run: async ({ id, etag }) => {
        const target = await targets.require(id)
        etag(target.revision)
        return await targets.view(target)
      },
    })

    route(`PATCH ${path}/:id`, {
      operationId: 'updateBackupTarget',
      summary: 'Change a backup target',
      body: BackupTargetUpdate,
      response: BackupTarget,
      ifMatch: 'required',
      sets: ['ETag'],
      ...writes('update'),
      sites: 'open',
      servedBy: 'chosen',
      hostOf,
      run: async ({ id, body, ifMatch, etag }) => {
        const before = await targets.require(id)
        ifMatch(before.revision)
        checkTimeZone('maintenance.', body.maintenance, before.config.maintenance)
        const changed = await targets.update(before, body)
        etag(changed.revision)
        return await targets.view(changed)
      },
    })

    route(`DELETE ${path}/:id`, {
      operationId: 'deleteBackupTarget',
      summary: 'Remove a backup target; its repository is kept',
      query: DryRunQuery,
      dryRun: true,
      ifMatch: 'required',
      ...writes('delete'),
      sites: 'open',
      run: async ({ id, ifMatch, request }) => {
        const target = await targets.require(id)
        ifMatch(target.revision)
        await (isDryRun(request) ? targets.checkRemoval(target) : targets.delete(target))
      },
    })

    for (const [verb, summary] of ACTIONS) {
      task(`POST ${path}/:id/actions/${verb}`, {
        operationId: `${verb}BackupTarget`,
        summary,
        ...writes(verb),
        sites: 'open',
        ...nearTarget(targets),
        run: async ({ id, by }) => await maintenance[verb](await targets.require(id), by),
      })
    }

    task(`POST ${path}/:id/actions/copy`, {
      operationId: 'copyBackups',
      summary: 'Copy all backups that another target lacks',
      body: BackupsCopy,
      ...writes('copy'),
      sites: 'open',
      servedBy: 'chosen',
      hostOf: hostOfCopy,
      run: async ({ id, body, by }) => {
        const source = await targets.require(id)
        const destination = await targets.require(body.backupTargetId)
        return await maintenance.copy(source, destination, by)
      },
    })

    task(`POST ${path}/:id/actions/delete-backups`, {
      operationId: 'deleteBackups',
      summary: 'Delete backups; the next maintenance frees their space',
      body: BackupsDelete,
      ...writes('delete-backups'),
      ...nearTarget(targets),
      sites: 'open',
      run: async ({ id, body, by }) => {
        const target = await targets.require(id)
        return await maintenance.deleteBackups(target, body.backupIds, by)
      },
    })
  }
}
