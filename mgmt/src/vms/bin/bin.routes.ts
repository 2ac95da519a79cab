import type { FastifyRequest } from 'fastify'
import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { listedFor } from '../../core/api/access.ts'
import { DryRunQuery, Id, ProjectListQuery, TaskAccepted } from '../../core/api/common.schema.ts'
import { refersTo } from '../../core/api/field-marks.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { paginate } from '../../core/api/page.ts'
import { addSettingsRoutes } from '../../core/api/settings.routes.ts'
import { isDryRun } from '../../core/http/dry-run.ts'
import type { BinPort } from '../../storage/bin/bin.port.ts'
import { viewOf } from '../../storage/bin/bin.rules.ts'
import {
  DeletedItem,
  DeletedItemList,
  DeletedItemPreview,
  DeletedItemRestore,
  RecycleBinSettings,
  UndoPeriod,
} from '../../storage/bin/bin.schema.ts'
import type { BinAction, VmBin } from './bin.service.ts'

/** `/deleted-items`: the recycle bin. */
export function binRoutes(service: VmBin, bin: BinPort): Routes {
  const onItsHost = (action: BinAction) => {
    const hostOf = ({ params }: FastifyRequest) => service.hostOf((params as { id: string }).id, action)
    return { sites: 'open', members: 'resource', servedBy: 'compute', hostOf } as const
  }
  return api => {
    const { route, task } = operationsOf(api, 'deleted-items')

    route('GET /deleted-items', {
      operationId: 'listDeletedItems',
      summary: 'List what is in the recycle bin, newest first',
      query: ProjectListQuery,
      response: DeletedItemList,
      permission: 'vms:read',
      sites: 'open',
      members: 'any',
      shows: 'deleted-items',
      run: ({ query, request }) =>
        paginate(bin.all().map(viewOf).filter(listedFor(request)), query, ({ id }) => id, 'descending'),
    })

    route('GET /deleted-items/:id', {
      operationId: 'getDeletedItem',
      summary: 'Get an item in the recycle bin',
      response: DeletedItem,
      permission: 'vms:read',
      sites: 'open',
      members: 'resource',
      run: async ({ id }) => viewOf(await bin.require(id)),
    })

    route('POST /deleted-items/:id/actions/restore', {
      operationId: 'restoreDeletedItem',
      summary: 'Undo a deletion, or a restore in place',
      description: 'A VM comes back switched off. A dry run responds with status 200 and what would differ.',
      query: DryRunQuery,
      body: DeletedItemRestore,
      response: { 200: DeletedItemPreview, 202: TaskAccepted },
      permission: 'vms:write',
      ...onItsHost('restore'),
      audit: 'deleted-item.restore',
      dryRun: true,
      run: async ({ id, body, by, request, reply }) => {
        const { resourceId } = (await bin.require(id)).config
        const { preview, start } = await service.plan(id, body, by)
        return isDryRun(request) ? preview : accepted(reply, await start(by), resourceId)
      },
    })

    task('DELETE /deleted-items/:id', {
      operationId: 'deleteDeletedItem',
      summary: 'Delete an item in the recycle bin for good',
      permission: 'vms:purge',
      ...onItsHost('purge'),
      audit: 'deleted-item.purge',
      about: 'id',
      run: ({ id, by }) => bin.purge(id, by),
    })

    route('GET /settings/recycle-bin/undo-period', {
      operationId: 'getUndoPeriod',
      summary: 'Get for how long a deletion in a project could be undone',
      query: z.strictObject({ projectId: refersTo('projects', Id).optional() }),
      response: UndoPeriod,
      permission: 'projects:read',
      sites: 'open',
      members: 'any',
      run: async ({ query }) => ({ hours: await bin.hoursFor(query) }),
    })

    addSettingsRoutes(api, bin.settings, {
      path: '/settings/recycle-bin',
      tag: 'deleted-items',
      response: RecycleBinSettings,
      body: RecycleBinSettings,
      get: { operationId: 'getRecycleBinSettings', summary: 'Get the settings of the recycle bin' },
      put: { operationId: 'setRecycleBinSettings', summary: 'Set for how long later deletions can be undone' },
      sites: 'read-only',
      audit: 'settings.recycle-bin',
    })
  }
}
