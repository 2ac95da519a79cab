import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { listedFor } from '../../core/api/access.ts'
import { Id, NamedListQuery } from '../../core/api/common.schema.ts'
import { digestOf } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { paginate } from '../../core/api/page.ts'
import { isDryRun, TASK_DELETION_PREVIEW } from '../../core/http/dry-run.ts'
import {
  Snapshot,
  SnapshotCreate,
  SnapshotList,
  SnapshotOfVmList,
  SnapshotOfVmQuery,
  SnapshotRevert,
  SnapshotUpdate,
} from './snapshot.schema.ts'
import type { SnapshotService } from './snapshot.service.ts'

const SnapshotParams = z.strictObject({ id: Id, snapshotId: Id })

const revisionOf = (all: readonly Snapshot[]) =>
  digestOf(all.map(({ id, name, config }) => [id, name, config.description, config.expiresAt]))

/** `/snapshots` and `/vms/{id}/snapshots`. */
export function snapshotRoutes(snapshots: SnapshotService): Routes {
  const revisionNow = async (vmId: string) => revisionOf((await snapshots.list(vmId)).snapshots)
  return api => {
    const { route, task } = operationsOf(api, 'vms')

    route('GET /snapshots', {
      operationId: 'listSnapshots',
      summary: 'List the snapshots of all VMs, newest first',
      query: SnapshotOfVmQuery,
      response: SnapshotOfVmList,
      permission: 'vms:read',
      sites: 'open',
      members: 'any',
      shows: 'snapshots',
      run: async ({ query, request }) => {
        const found = snapshots.named(query.name ?? '').filter(listedFor(request))
        const page = paginate(found, query, ({ id }) => id, 'descending')
        const withSize = async (item: (typeof found)[number]) => ({
          ...item,
          sizeBytes: (await snapshots.sizes.of(item.vmId))[item.id],
        })
        return { ...page, items: await Promise.all(page.items.map(withSize)) }
      },
    })

    route('GET /vms/:id/snapshots', {
      operationId: 'listVmSnapshots',
      summary: 'List the snapshots of a VM',
      query: NamedListQuery,
      response: SnapshotList,
      sets: ['ETag'],
      permission: 'vms:read',
      sites: 'open',
      members: 'resource',
      run: async ({ id, query, etag }) => {
        const { snapshots: all, currentId } = await snapshots.list(id)
        etag(revisionOf(all))
        return { ...paginate(all, query, snapshot => snapshot.id), currentId }
      },
    })

    task('POST /vms/:id/snapshots', {
      operationId: 'createVmSnapshot',
      summary: 'Take a snapshot of a VM',
      body: SnapshotCreate,
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.snapshot',
      about: 'id',
      run: ({ id, body, by }) => snapshots.take(id, body, by),
    })

    route('PATCH /vms/:id/snapshots/:snapshotId', {
      operationId: 'updateVmSnapshot',
      summary: 'Rename or describe a snapshot, or change its expiry',
      params: SnapshotParams,
      body: SnapshotUpdate,
      response: Snapshot,
      ifMatch: 'optional',
      sets: ['ETag'],
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.update-snapshot',
      run: async ({ id, snapshotId, body, honourIfMatch, etag }) => {
        const update = () => snapshots.update(id, snapshotId, body)
        const snapshot = await honourIfMatch(() => revisionNow(id), update)
        etag(await revisionNow(id))
        return snapshot
      },
    })

    task('POST /vms/:id/snapshots/:snapshotId/actions/revert', {
      operationId: 'revertToVmSnapshot',
      summary: 'Revert to a snapshot; the current state is saved as a snapshot first',
      params: SnapshotParams,
      body: SnapshotRevert,
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.revert',
      about: 'id',
      run: ({ id, snapshotId, body, by }) => snapshots.revert(id, snapshotId, body, by),
    })

    route('DELETE /vms/:id/snapshots/:snapshotId', {
      operationId: 'deleteVmSnapshot',
      summary: 'Delete a snapshot; the VM keeps its current state',
      ...TASK_DELETION_PREVIEW,
      params: SnapshotParams,
      ifMatch: 'optional',
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.delete-snapshot',
      run: async ({ id, snapshotId, by, honourIfMatch, request, reply }) => {
        const unlessChanged = <T>(run: () => Promise<T>) => honourIfMatch(() => revisionNow(id), run)
        if (!isDryRun(request))
          return accepted(reply, await unlessChanged(() => snapshots.remove(id, snapshotId, by)), id)
        await unlessChanged(() => snapshots.checkRemoval(id, snapshotId))
        return reply.code(204).send()
      },
    })
  }
}
