import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { requestorOf } from '../../core/api/access.ts'
import { IdParams, NamedListQuery, TaskAccepted } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { paginate } from '../../core/api/page.ts'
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
    api.get(
      path,
      {
        schema: {
          operationId: 'listBackupTargets',
          tags,
          summary: 'List backup targets',
          querystring: NamedListQuery,
          response: { 200: BackupTargetList },
        },
        config: reads,
      },
      async request => paginate(await targets.list(), request.query, ({ id }) => id),
    )

    api.post(
      path,
      {
        schema: {
          operationId: 'createBackupTarget',
          tags,
          summary: 'Test a location, and create or connect the repository there',
          body: BackupTargetCreate,
          response: { 202: TaskAccepted },
        },
        config: { ...writes('create'), servedBy: 'chosen', hostOf },
      },
      async (request, reply) => {
        const { task, id } = await targets.create(request.body, requestorOf(request))
        return accepted(reply, task, id)
      },
    )

    api.get(
      `${path}/:id`,
      {
        schema: {
          operationId: 'getBackupTarget',
          tags,
          summary: 'Get a backup target',
          params: IdParams,
          response: { 200: BackupTarget },
        },
        config: reads,
      },
      async (request, reply) => {
        const target = await targets.require(request.params.id)
        reply.header('etag', etagOf(target.revision))
        return await targets.view(target)
      },
    )

    api.patch(
      `${path}/:id`,
      {
        schema: {
          operationId: 'updateBackupTarget',
          tags,
          summary: 'Change a backup target',
          params: IdParams,
          body: BackupTargetUpdate,
          response: { 200: BackupTarget },
        },
        config: { ...writes('update'), servedBy: 'chosen', hostOf },
      },
      async (request, reply) => {
        const before = await targets.require(request.params.id)
        requireIfMatch(request, before.revision)
        const changed = await targets.update(before, request.body)
        reply.header('etag', etagOf(changed.revision))
        return await targets.view(changed)
      },
    )

    api.delete(
      `${path}/:id`,
      {
        schema: {
          operationId: 'deleteBackupTarget',
          tags,
          summary: 'Remove a backup target; its repository is kept',
          params: IdParams,
          response: { 204: z.null() },
        },
        config: writes('delete'),
      },
      async (request, reply) => {
        const target = await targets.require(request.params.id)
        requireIfMatch(request, target.revision)
        await targets.delete(target)
        return reply.code(204).send(null)
      },
    )

    for (const [verb, summary] of ACTIONS) {
      api.post(
        `${path}/:id/actions/${verb}`,
        {
          schema: {
            operationId: `${verb}BackupTarget`,
            tags,
            summary,
            params: IdParams,
            response: { 202: TaskAccepted },
          },
          config: { ...writes(verb), ...nearTarget(targets) },
        },
        async (request, reply) =>
          accepted(reply, await maintenance[verb](await targets.require(request.params.id), requestorOf(request))),
      )
    }

    api.post(
      `${path}/:id/actions/copy`,
      {
        schema: {
          operationId: 'copyBackups',
          tags,
          summary: 'Copy all backups that another target lacks',
          params: IdParams,
          body: BackupsCopy,
          response: { 202: TaskAccepted },
        },
        config: { ...writes('copy'), servedBy: 'chosen', hostOf: hostOfCopy },
      },
      async (request, reply) => {
        const source = await targets.require(request.params.id)
        const destination = await targets.require(request.body.backupTargetId)
        return accepted(reply, await maintenance.copy(source, destination, requestorOf(request)))
      },
    )

    api.post(
      `${path}/:id/actions/delete-backups`,
      {
        schema: {
          operationId: 'deleteBackups',
          tags,
          summary: 'Delete backups; the next maintenance frees their space',
          params: IdParams,
          body: BackupsDelete,
          response: { 202: TaskAccepted },
        },
        config: { ...writes('delete-backups'), ...nearTarget(targets) },
      },
      async (request, reply) => {
        const target = await targets.require(request.params.id)
        return accepted(reply, await maintenance.deleteBackups(target, request.body.backupIds, requestorOf(request)))
      },
    )
  }
}
