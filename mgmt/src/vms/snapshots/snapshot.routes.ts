import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { listedFor, requestorOf } from '../../core/api/access.ts'
import { Id, IdParams, NamedListQuery, TaskAccepted } from '../../core/api/common.schema.ts'
import { digestOf, etagOf, honourIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { paginate } from '../../core/api/page.ts'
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
const tags = ['vms']

const revisionOf = (all: readonly Snapshot[]) =>
  digestOf(all.map(({ id, name, config }) => [id, name, config.description]))

/** `/snapshots` and `/vms/{id}/snapshots`. */
export function snapshotRoutes(snapshots: SnapshotService): Routes {
  const revisionNow = async (vmId: string) => revisionOf((await snapshots.list(vmId)).snapshots)
  return api => {
    api.get(
      '/snapshots',
      {
        schema: {
          operationId: 'listSnapshots',
          tags,
          summary: 'List the snapshots of all VMs, newest first',
          querystring: SnapshotOfVmQuery,
          response: { 200: SnapshotOfVmList },
        },
        config: { permission: 'vms:read' },
      },
      request => {
        const found = snapshots.named(request.query.name ?? '').filter(listedFor(request))
        return paginate(found, request.query, ({ id }) => id, 'descending')
      },
    )

    api.get(
      '/vms/:id/snapshots',
      {
        schema: {
          operationId: 'listVmSnapshots',
          tags,
          summary: 'List the snapshots of a VM',
          params: IdParams,
          querystring: NamedListQuery,
          response: { 200: SnapshotList },
        },
        config: { permission: 'vms:read' },
      },
      async ({ params, query }, reply) => {
        const { snapshots: all, currentId } = await snapshots.list(params.id)
        reply.header('etag', etagOf(revisionOf(all)))
        return { ...paginate(all, query, snapshot => snapshot.id), currentId }
      },
    )

    api.post(
      '/vms/:id/snapshots',
      {
        schema: {
          operationId: 'createVmSnapshot',
          tags,
          summary: 'Take a snapshot of a VM',
          params: IdParams,
          body: SnapshotCreate,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'vms:write', audit: 'vm.snapshot' },
      },
      async (request, reply) => {
        const { id } = request.params
        return accepted(reply, await snapshots.take(id, request.body, requestorOf(request)), id)
      },
    )

    api.patch(
      '/vms/:id/snapshots/:snapshotId',
      {
        schema: {
          operationId: 'updateVmSnapshot',
          tags,
          summary: 'Rename or describe a snapshot',
          params: SnapshotParams,
          body: SnapshotUpdate,
          response: { 200: Snapshot },
        },
        config: { permission: 'vms:write', audit: 'vm.update-snapshot' },
      },
      async (request, reply) => {
        const { id, snapshotId } = request.params
        const update = () => snapshots.update(id, snapshotId, request.body)
        const snapshot = await honourIfMatch(request, () => revisionNow(id), update)
        reply.header('etag', etagOf(await revisionNow(id)))
        return snapshot
      },
    )

    api.post(
      '/vms/:id/snapshots/:snapshotId/actions/revert',
      {
        schema: {
          operationId: 'revertToVmSnapshot',
          tags,
          summary: 'Revert to a snapshot; the current state is saved as a snapshot first',
          params: SnapshotParams,
          body: SnapshotRevert,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'vms:write', audit: 'vm.revert' },
      },
      async (request, reply) => {
        const { id, snapshotId } = request.params
        return accepted(reply, await snapshots.revert(id, snapshotId, request.body, requestorOf(request)), id)
      },
    )

    api.delete(
      '/vms/:id/snapshots/:snapshotId',
      {
        schema: {
          operationId: 'deleteVmSnapshot',
          tags,
          summary: 'Delete a snapshot; the VM keeps its current state',
          params: SnapshotParams,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'vms:write', audit: 'vm.delete-snapshot' },
      },
      async (request, reply) => {
        const { id, snapshotId } = request.params
        const remove = () => snapshots.remove(id, snapshotId, requestorOf(request))
        return accepted(reply, await honourIfMatch(request, () => revisionNow(id), remove), id)
      },
    )
  }
}
