import { z } from 'zod'
import { accepted } from '../core/api/accepted.ts'
import { holderOf, listedFor, requestorOf } from '../core/api/access.ts'
import { DryRunQuery, Id, IdParams, Metrics, MetricsQuery, TaskAccepted } from '../core/api/common.schema.ts'
import { etagOf, honourIfMatch, requireIfMatch } from '../core/api/etag.ts'
import type { Api, Routes } from '../core/api/http.ts'
import { fromOtherHosts } from '../core/api/other-hosts.ts'
import { paginateAll } from '../core/api/page.ts'
import { isDryRun } from '../core/http/dry-run.ts'
import { UserData } from './cloud-init/cloud-init.schema.ts'
import { consoleRoutes } from './console/console.routes.ts'
import { NewNic, VmNicUpdate } from './devices/device-config.schema.ts'
import { virtioRoutes } from './devices/virtio.routes.ts'
import { diskRoutes } from './devices/vm.disks.routes.ts'
import { folderRoutes } from './folders/folder.routes.ts'
import { guestRoutes } from './guest/guest.routes.ts'
import { updateRoutes } from './lifecycle/vm.update.routes.ts'
import { VmMigrate, VmMoveOptions } from './migration/migration.schema.ts'
import { overrideOf } from './power/memory-limit.routes.ts'
import { MemoryLimitQuery, VmStartPreview } from './power/start.schema.ts'
import { VmRelations } from './relations/relations.schema.ts'
import type { RelationService } from './relations/relations.ts'
import { scheduleRoutes } from './schedule/schedule.routes.ts'
import { snapshotRoutes } from './snapshots/snapshot.routes.ts'
import {
  Vm,
  VmAction,
  VmClone,
  type VmConfig,
  VmCreate,
  VmDeleteQuery,
  VmList,
  VmListQuery,
  VmPreview,
} from './vm.schema.ts'
import type { VmService } from './vm.service.ts'

const NicParams = z.strictObject({ id: Id, nicId: Id })

const ACTION_TEXT: Record<VmAction, string> = {
  start: 'Start a VM',
  shutdown: 'Ask the guest to shut down; the task ends when it did',
  stop: 'Force off',
  reboot: 'Ask the guest to reboot',
  reset: 'Hard reset',
  pause: 'Pause a VM',
  resume: 'Resume a paused VM',
}

/** `/vms`: virtual machines, their power, devices and consoles. */
export function vmRoutes(service: VmService, relations: RelationService): Routes {
  return async api => {
    api.get(
      '/vms',
      {
        schema: {
          operationId: 'listVms',
          tags: ['vms'],
          summary: 'List VMs',
          querystring: VmListQuery,
          response: { 200: VmList },
        },
        config: { permission: 'vms:read' },
      },
      async request => {
        const { query } = request
        const isListed = listedFor(request)
        const part = query.name?.toLowerCase()
        const folders = query.folderId === undefined ? undefined : await service.folders.withDescendants(query.folderId)
        const isWanted = (name: string, hostId: string, { folderId, tags }: Pick<VmConfig, 'folderId' | 'tags'>) =>
          (part === undefined || name.toLowerCase().includes(part)) &&
          (query.hostId === undefined || hostId === query.hostId) &&
          (folders === undefined || folders.has(folderId ?? '')) &&
          (query.tag === undefined || query.tag.every(tag => tags.includes(tag)))
        const others = (await fromOtherHosts<Vm>(request, 'vms'))
          .filter(isListed)
          .filter(vm => isWanted(vm.name, vm.state.hostId, vm.config))
          .filter(vm => query.power === undefined || vm.state.power === query.power)
        // Only the VMs of this page are described: that takes longest.
        const own = service
          .records()
          .filter(isListed)
          .filter(({ name, hostId, config }) => isWanted(name, hostId, config))
          .filter(record => query.power === undefined || service.powerOf(record) === query.power)
        return await paginateAll(own, others, query, service.view)
      },
    )

    api.post(
      '/vms',
      {
        schema: {
          operationId: 'createVm',
          tags: ['vms'],
          summary: 'Create a VM',
          description:
            'A dry run responds with status 200 and the VM that would be created. With `start`, it also fails if the VM could not start.',
          querystring: DryRunQuery,
          body: VmCreate,
          response: { 200: VmPreview, 202: TaskAccepted },
        },
        config: { permission: 'vms:write', audit: 'vm.create', dryRun: true },
      },
      async (request, reply) => {
        if (isDryRun(request)) return await service.previewCreate(request.body)
        const { task, vmId } = await service.create(request.body, {
          ...requestorOf(request),
          because: request.placedBecause,
        })
        return accepted(reply, task, vmId)
      },
    )

    api.get(
      '/vms/:id',
      {
        schema: { operationId: 'getVm', tags: ['vms'], summary: 'Get a VM', params: IdParams, response: { 200: Vm } },
        config: { permission: 'vms:read' },
      },
      async (request, reply) => {
        const { vm, revision } = service.get(request.params.id)
        reply.header('etag', etagOf(revision))
        return vm
      },
    )

    api.get(
      '/vms/:id/cloud-init/user-data',
      {
        schema: {
          operationId: 'getVmUserData',
          tags: ['vms'],
          summary: 'Get the own cloud-config of a VM, which may hold secrets',
          params: IdParams,
          response: { 200: UserData },
        },
        config: { permission: 'vms:write' },
      },
      async request => ({ userData: service.userData(request.params.id) }),
    )

    api.delete(
      '/vms/:id',
      {
        schema: {
          operationId: 'deleteVm',
          tags: ['vms'],
          summary: 'Delete a VM',
          description: 'A dry run responds with status 200 and what depends on the VM, or fails as the deletion would.',
          params: IdParams,
          querystring: VmDeleteQuery,
          response: { 200: VmRelations, 202: TaskAccepted },
        },
        config: { permission: 'vms:write', audit: 'vm.delete', dryRun: true },
      },
      async (request, reply) => {
        const { id } = request.params
        requireIfMatch(request, service.get(id).revision)
        if (isDryRun(request)) return await relations.previewDeletion(id, request.query.deleteVolumes === 'true')
        const task = await service.remove(id, request.query.deleteVolumes === 'true', requestorOf(request))
        return accepted(reply, task, id)
      },
    )

    api.get(
      '/vms/:id/move-options',
      {
        schema: {
          operationId: 'getVmMigrationOptions',
          tags: ['vms'],
          summary: 'Get the hosts that a VM can move to, and what stands against the others',
          params: IdParams,
          response: { 200: VmMoveOptions },
        },
        config: { permission: 'vms:read' },
      },
      async request => await service.migration.options(request.params.id),
    )

    api.post(
      '/vms/:id/actions/migrate',
      {
        schema: {
          operationId: 'migrateVm',
          tags: ['vms'],
          summary: 'Move a VM to another host; disks in shared pools stay where they are',
          params: IdParams,
          body: VmMigrate,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'vms:write', audit: 'vm.migrate' },
      },
      async (request, reply) => {
        const { id } = request.params
        const { live = !request.body.shutDown, ...others } = request.body
        return accepted(reply, await service.migration.migrate(id, { ...others, live }, requestorOf(request)), id)
      },
    )

    api.post(
      '/vms/:id/actions/clone',
      {
        schema: {
          operationId: 'cloneVm',
          tags: ['vms'],
          summary: 'Clone a VM, once or several times',
          params: IdParams,
          body: VmClone,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'vms:write', audit: 'vm.clone' },
      },
      async (request, reply) => {
        const { task, vmId } = await service.clone(request.params.id, request.body, requestorOf(request))
        return accepted(reply, task, vmId)
      },
    )

    api.post(
      '/vms/:id/actions/start',
      {
        schema: {
          operationId: 'startVm',
          tags: ['vms'],
          summary: ACTION_TEXT.start,
          description: 'A dry run responds with status 200, or with the error that the start or its task would have.',
          params: IdParams,
          querystring: MemoryLimitQuery,
          response: { 200: VmStartPreview, 202: TaskAccepted },
        },
        config: { permission: 'vms:power', audit: 'vm.start', dryRun: true },
      },
      async (request, reply) => {
        const { id } = request.params
        const override = overrideOf(request)
        if (isDryRun(request)) return await service.previewStart(id, override)
        return accepted(reply, await service.power(id, 'start', { ...requestorOf(request), ...override }), id)
      },
    )

    for (const action of VmAction.exclude(['start']).options) {
      api.post(
        `/vms/:id/actions/${action}`,
        {
          schema: {
            operationId: `${action}Vm`,
            tags: ['vms'],
            summary: ACTION_TEXT[action],
            params: IdParams,
            response: { 202: TaskAccepted },
          },
          config: { permission: 'vms:power', audit: `vm.${action}` },
        },
        async (request, reply) => {
          const { id } = request.params
          return accepted(reply, await service.power(id, action, requestorOf(request)), id)
        },
      )
    }

    api.post(
      '/vms/:id/nics',
      {
        schema: {
          operationId: 'addVmNic',
          tags: ['vms'],
          summary: 'Add a network adapter',
          params: IdParams,
          body: NewNic,
          response: { 200: Vm },
        },
        config: { permission: 'vms:write', audit: 'vm.add-nic' },
      },
      async (request, reply) => {
        const { vm, revision } = await service.addNic(request.params.id, request.body)
        reply.header('etag', etagOf(revision))
        return vm
      },
    )

    api.patch(
      '/vms/:id/nics/:nicId',
      {
        schema: {
          operationId: 'updateVmNic',
          tags: ['vms'],
          summary: 'Change the name, network, link state or model of a network adapter',
          params: NicParams,
          body: VmNicUpdate,
          response: { 200: Vm },
        },
        config: { permission: 'vms:write', audit: 'vm.update-nic' },
      },
      async (request, reply) => {
        const { id, nicId } = request.params
        const update = () => service.updateNic(id, nicId, request.body)
        const { vm, revision } = await honourIfMatch(request, () => service.get(id).revision, update)
        reply.header('etag', etagOf(revision))
        return vm
      },
    )

    api.delete(
      '/vms/:id/nics/:nicId',
      {
        schema: {
          operationId: 'removeVmNic',
          tags: ['vms'],
          summary: 'Remove a network adapter',
          params: NicParams,
          response: { 200: Vm },
        },
        config: { permission: 'vms:write', audit: 'vm.remove-nic' },
      },
      async (request, reply) => {
        const { id, nicId } = request.params
        const remove = () => service.removeNic(id, nicId)
        const { vm, revision } = await honourIfMatch(request, () => service.get(id).revision, remove)
        reply.header('etag', etagOf(revision))
        return vm
      },
    )

    api.get(
      '/vms/:id/metrics',
      {
        schema: {
          operationId: 'getVmMetrics',
          tags: ['vms'],
          summary: 'Get the metrics of a VM',
          params: IdParams,
          querystring: MetricsQuery,
          response: { 200: Metrics },
        },
        config: { permission: 'vms:read' },
      },
      async request => service.metrics(request.params.id, request.query.seconds, request.query.end),
    )

    api.get(
      '/vms/:id/screenshot',
      {
        schema: {
          operationId: 'getVmScreenshot',
          tags: ['vms'],
          summary: 'Get a screenshot of a VM as PNG',
          params: IdParams,
          produces: ['image/png'],
        },
        config: { permission: 'vms:console' },
      },
      async (request, reply) => {
        const png = await service.screenshot(request.params.id, holderOf(request))
        return reply.type('image/png').send(png)
      },
    )

    // In a scope of its own, because only this route accepts merge patches.
    await api.register(async (scope: Api) => await updateRoutes(service)(scope))
    await diskRoutes(service)(api)
    await virtioRoutes(service)(api)
    await folderRoutes(service.folders)(api)
    await guestRoutes(service.guests)(api)
    await snapshotRoutes(service.snapshots)(api)
    await scheduleRoutes(service.schedules)(api)
    await consoleRoutes(service)(api)
  }
}
