import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import { Project, ProjectCreate, ProjectTransfer, ProjectUpdate } from '../../model/projects/project.schema.ts'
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
    const { route } = operationsOf(api, 'projects')

    for (const [collection, operationId, what] of TRANSFERS) {
      route(`POST /${collection}/:id/actions/transfer`, {
        operationId,
        summary: `Transfer ${what} to another project`,
        body: ProjectTransfer,
        permission: 'settings:write',
        sites: 'open',
        audit: `${collection.slice(0, -1)}.transfer`,
        run: ({ id, body }) => transfer(collection, id, body),
      })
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
    sites: 'open',
    members: { list: 'any', get: 'visible', shows: 'projects' },
    checkDeletion: revokeOrphans,
    previewsDeletion: true,
    summaries: { delete: 'Delete an empty project' },
  }),
  transferRoutes(transfer),
]
