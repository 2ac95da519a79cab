import { z } from 'zod'
import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import { Project, ProjectCreate, ProjectTransfer, ProjectUpdate } from './project.schema.ts'
import type { ProjectService } from './project.service.ts'
import type { TransferService } from './transfer.service.ts'

const TRANSFERS = [
  ['vms', 'transferVm', 'a VM with its volumes'],
  ['volumes', 'transferVolume', 'a volume'],
  ['images', 'transferImage', 'an image'],
  ['networks', 'transferNetwork', 'a network'],
] as const

const transferRoutes =
  (transfer: TransferService): Routes =>
  api => {
    for (const [collection, operationId, what] of TRANSFERS) {
      api.post(
        `/${collection}/:id/actions/transfer`,
        {
          config: { permission: 'settings:write', audit: `${collection.slice(0, -1)}.transfer` },
          schema: {
            operationId,
            summary: `Transfer ${what} to another project`,
            tags: ['projects'],
            params: IdParams,
            body: ProjectTransfer,
            response: { 204: z.null() },
          },
        },
        async ({ params, body }, reply) => {
          await transfer(collection, params.id, body)
          return reply.code(204).send(null)
        },
      )
    }
  }

export const projectRoutes = (
  projects: ProjectService,
  transfer: TransferService,
  revokeOrphans: (project: { id: string }) => Promise<void>,
): Routes[] => [
  resourceRoutes(projects, {
    item: Project,
    create: ProjectCreate,
    update: ProjectUpdate,
    checkDeletion: revokeOrphans,
    summaries: { delete: 'Delete an empty project' },
  }),
  transferRoutes(transfer),
]
