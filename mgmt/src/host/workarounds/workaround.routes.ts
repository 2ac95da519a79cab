import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { addHostSettingsGet, addHostSettingsRoutes } from '../../core/api/settings.routes.ts'
import { Change } from '../changes/change.schema.ts'
import { CONFIRM_MINUTES } from './kernel.rules.ts'
import { KernelSettings, KernelUpdate } from './kernel.schema.ts'
import type { KernelService } from './kernel.service.ts'
import { InterfaceTuning, TuningUpdate } from './tuning.schema.ts'
import type { TuningService } from './tuning.service.ts'

export const kernelRoutes =
  (service: KernelService): Routes =>
  api =>
    addHostSettingsRoutes(api, service, {
      path: '/hosts/:id/kernel',
      tag: 'hosts',
      response: KernelSettings,
      body: KernelUpdate,
      sites: 'open',
      audit: 'host.change-kernel',
      get: {
        operationId: 'getHostKernel',
        summary: 'Get the kernel arguments, module options and blocked modules of a host',
      },
      put: {
        operationId: 'setHostKernel',
        summary: 'Try kernel settings at the next boot of a host',
        description: `After that boot they are a pending change: unless it is confirmed within ${CONFIRM_MINUTES} minutes, the host reboots without them. Send the confirmed settings to discard a trial.`,
      },
    })

export const tuningRoutes =
  (service: TuningService): Routes =>
  api => {
    const { route } = operationsOf(api, 'hosts')

    const path = '/hosts/:id/interface-tuning'
    addHostSettingsGet(api, service, {
      path,
      tag: 'hosts',
      response: InterfaceTuning,
      get: {
        operationId: 'getHostInterfaceTuning',
        summary: 'Get the offloads, ring sizes and EEE of network interfaces',
      },
    })

    route(`PUT ${path}`, {
      operationId: 'setHostInterfaceTuning',
      summary: 'Change offloads, ring sizes and EEE; they revert automatically unless the change is confirmed',
      params: IdParams,
      body: TuningUpdate,
      response: { 202: Change },
      ifMatch: 'required',
      sets: ['Location'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'host.tune-interfaces',
      run: async ({ id, body, by, ifMatch, reply }) => {
        ifMatch((await service.get(id)).revision)
        const change = await service.change(id, body, by)
        reply.code(202)
        reply.header('location', `/api/v1/changes/${change.id}`)
        return change
      },
    })
  }
