import { z } from 'zod'
import { accepted } from '../core/api/accepted.ts'
import { consumerOf, listedFor } from '../core/api/access.ts'
import { DryRunQuery, Id, Metrics, MetricsQuery, TaskAccepted } from '../core/api/common.schema.ts'
import type { Api, Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
import { fromOtherHosts } from '../core/api/other-hosts.ts'
import { paginateAll } from '../core/api/page.ts'
import { isDryRun } from '../core/http/dry-run.ts'
import { UserData } from '../model/guest/cloud-init.schema.ts'
import { hasHealth } from '../model/guest/health.rules.ts'
import { NewNic, VmNicUpdate } from '../model/vms/device-config.schema.ts'
import { hasTag } from '../model/vms/tags.rules.ts'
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
} from '../model/vms/vm.schema.ts'
import { consoleRoutes } from './console/console.routes.ts'
import { virtioRoutes } from './devices/virtio.routes.ts'
import { diskRoutes } from './devices/vm.disks.routes.ts'
import { folderRoutes } from './folders/folder.routes.ts'
import { guestRoutes } from './guest/guest.routes.ts'
import { updateRoutes } from './lifecycle/vm.update.routes.ts'
import { VmMigrate, VmMoveOptions } from './migration/migration.schema.ts'
import { startOverridesOf } from './power/memory-limit.routes.ts'
import { VmStartPreview, VmStartQuery } from './power/start.schema.ts'
import { VmRelations } from './relations/relations.schema.ts'
import type { RelationService } from './relations/relations.ts'
import { scheduleRoutes } from './schedule/schedule.routes.ts'
import { snapshotRoutes } from './snapshots/snapshot.routes.ts'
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
    const { route, task } = operationsOf(api, 'vms')

    route('GET /vms', {
      operationId: 'listVms',
      summary: 'List VMs',
      query: VmListQuery,
      response: VmList,
      permission: 'vms:read',
      sites: 'open',
      members: 'any',
      shows: 'vms',
      run: async ({ query, request }) => {
        const isListed = listedFor(request)
        const part = query.name?.toLowerCase()
        const folders = query.folderId === undefined ? undefined : await service.folders.withDescendants(query.folderId)
        const isWanted = (name: string, hostId: string, { folderId, tags }: Pick<VmConfig, 'folderId' | 'tags'>) =>
          (part === undefined || name.toLowerCase().includes(part)) &&
          (query.hostId === undefined || hostId === query.hostId) &&
          (folders === undefined || folders.has(folderId ?? '')) &&
          (query.tag === undefined || query.tag.every(tag => hasTag(tags, tag)))
        const others = (await fromOtherHosts<Vm>(request, 'vms'))
          .filter(isListed)
          .filter(vm => isWanted(vm.name, vm.state.hostId, vm.config))
          .filter(vm => query.power === undefined || vm.state.power === query.power)
          .filter(vm => hasHealth(vm.state.guest, query))
        // Only the VMs of this page are described: that takes longest.
        const own = service
          .records()
          .filter(isListed)
          .filter(({ name, hostId, config }) => isWanted(name, hostId, config))
          .filter(record => query.power === undefined || service.powerOf(record) === query.power)
          .filter(record => hasHealth(service.guests.healthOf(record.id), query))
        return await paginateAll(own, others, query, service.view)
      },
    })

    route('POST /vms', {
      operationId: 'createVm',
      summary: 'Create a VM',
      description:
        'A dry run responds with status 200 and the VM that would be created. With `start`, it also fails if the VM could not start.',
      query: DryRunQuery,
      body: VmCreate,
      response: { 200: VmPreview, 202: TaskAccepted },
      permission: 'vms:write',
      sites: 'open',
      members: 'new',
      audit: 'vm.create',
      dryRun: true,
      run: async ({ body, by, request, reply }) => {
        if (isDryRun(request)) return await service.previewCreate(body)
        const { task, vmId } = await service.create(body, {
          ...by,
          because: request.placedBecause,
        })
        return accepted(reply, task, vmId)
      },
    })

    route('GET /vms/:id', {
      operationId: 'getVm',
      summary: 'Get a VM',
      response: Vm,
      sets: ['ETag'],
      permission: 'vms:read',
      sites: 'open',
      members: 'resource',
      run: ({ id, etag }) => {
        const { vm, revision } = service.get(id)
        etag(revision)
        return vm
      },
    })

    route('GET /vms/:id/cloud-init/user-data', {
      operationId: 'getVmUserData',
      summary: 'Get the own cloud-config of a VM, which may hold secrets',
      response: UserData,
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      run: ({ id }) => ({ userData: service.userData(id) }),
    })

    route('DELETE /vms/:id', {
      operationId: 'deleteVm',
      summary: 'Delete a VM',
      description: 'A dry run responds with status 200 and what depends on the VM, or fails as the deletion would.',
      query: VmDeleteQuery,
      response: { 200: VmRelations, 202: TaskAccepted },
      ifMatch: 'required',
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.delete',
      dryRun: true,
      run: async ({ id, query, by, ifMatch, request, reply }) => {
        ifMatch(service.get(id).revision)
        if (isDryRun(request)) return await relations.previewDeletion(id, query.deleteVolumes === 'true')
        const task = await service.remove(id, query.deleteVolumes === 'true', by)
        return accepted(reply, task, id)
      },
    })

    route('GET /vms/:id/move-options', {
      operationId: 'getVmMigrationOptions',
      summary: 'Get the hosts that a VM can move to, and what stands against the others',
      response: VmMoveOptions,
      permission: 'vms:read',
      sites: 'open',
      run: ({ id }) => service.migration.options(id),
    })

    task('POST /vms/:id/actions/migrate', {
      operationId: 'migrateVm',
      summary: 'Move a VM to another host; disks in shared pools stay where they are',
      body: VmMigrate,
      permission: 'vms:write',
      sites: 'open',
      audit: 'vm.migrate',
      about: 'id',
      run: async ({ id, body, by }) => {
        const { live = !body.shutDown, ...others } = body
        return await service.migration.migrate(id, { ...others, live }, by)
      },
    })

    task('POST /vms/:id/actions/clone', {
      operationId: 'cloneVm',
      summary: 'Clone a VM, once or several times',
      body: VmClone,
      permission: 'vms:write',
      sites: 'open',
      members: 'container',
      audit: 'vm.clone',
      run: async ({ id, body, by }) => {
        const { task, vmId } = await service.clone(id, body, by)
        return { task, resourceId: vmId }
      },
    })

    route('POST /vms/:id/actions/start', {
      operationId: 'startVm',
      summary: ACTION_TEXT.start,
      description: 'A dry run responds with status 200, or with the error that the start or its task would have.',
      query: VmStartQuery,
      response: { 200: VmStartPreview, 202: TaskAccepted },
      permission: 'vms:power',
      sites: 'open',
      members: 'resource',
      audit: 'vm.start',
      dryRun: true,
      run: async ({ id, by, request, reply }) => {
        const override = startOverridesOf(request)
        if (isDryRun(request)) return await service.previewStart(id, override)
        return accepted(reply, await service.power(id, 'start', { ...by, ...override }), id)
      },
    })

    for (const action of VmAction.exclude(['start']).options) {
      task(`POST /vms/:id/actions/${action}`, {
        operationId: `${action}Vm`,
        summary: ACTION_TEXT[action],
        permission: 'vms:power',
        sites: 'open',
        members: 'resource',
        audit: `vm.${action}`,
        about: 'id',
        run: ({ id, by }) => service.power(id, action, by),
      })
    }

    route('POST /vms/:id/nics', {
      operationId: 'addVmNic',
      summary: 'Add a network adapter',
      body: NewNic,
      response: Vm,
      sets: ['ETag'],
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.add-nic',
      run: async ({ id, body, etag }) => {
        const { vm, revision } = await service.addNic(id, body)
        etag(revision)
        return vm
      },
    })

    route('PATCH /vms/:id/nics/:nicId', {
      operationId: 'updateVmNic',
      summary: 'Change the name, network, link state or model of a network adapter',
      params: NicParams,
      body: VmNicUpdate,
      response: Vm,
      ifMatch: 'optional',
      sets: ['ETag'],
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.update-nic',
      run: async ({ id, nicId, body, honourIfMatch, etag }) => {
        const update = () => service.updateNic(id, nicId, body)
        const { vm, revision } = await honourIfMatch(() => service.get(id).revision, update)
        etag(revision)
        return vm
      },
    })

    route('DELETE /vms/:id/nics/:nicId', {
      operationId: 'removeVmNic',
      summary: 'Remove a network adapter',
      params: NicParams,
      response: Vm,
      ifMatch: 'optional',
      sets: ['ETag'],
      permission: 'vms:write',
      sites: 'open',
      members: 'resource',
      audit: 'vm.remove-nic',
      run: async ({ id, nicId, honourIfMatch, etag }) => {
        const remove = () => service.removeNic(id, nicId)
        const { vm, revision } = await honourIfMatch(() => service.get(id).revision, remove)
        etag(revision)
        return vm
      },
    })

    route('GET /vms/:id/metrics', {
      operationId: 'getVmMetrics',
      summary: 'Get the metrics of a VM',
      query: MetricsQuery,
      response: Metrics,
      permission: 'vms:read',
      sites: 'open',
      members: 'resource',
      run: ({ id, query }) => service.metrics(id, query.seconds, query.end),
    })

    route('GET /vms/:id/screenshot', {
      operationId: 'getVmScreenshot',
      summary: 'Get a screenshot of a VM as PNG',
      produces: ['image/png'],
      permission: 'vms:console',
      sites: 'open',
      members: 'resource',
      run: async ({ id, request, reply }) => {
        const png = await service.screenshot(id, consumerOf(request))
        return reply.type('image/png').send(png)
      },
    })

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
