import type { Routes } from '../../core/api/http.ts'
import { addSettingsRoutes } from '../../core/api/settings.routes.ts'
import { MemorySettings, MemorySettingsUpdate } from './memory.schema.ts'
import type { MemoryService } from './memory.service.ts'

/** `/settings/memory`: the limit of the memory budget, KSM and ballooning. */
export const memoryRoutes =
  (service: Pick<MemoryService, 'get' | 'change'>): Routes =>
  api =>
    addSettingsRoutes(api, service, {
      path: '/settings/memory',
      tag: 'settings',
      permission: 'hosts:read',
      response: MemorySettings,
      body: MemorySettingsUpdate,
      get: { operationId: 'getMemorySettings', summary: 'Get the memory limit, and the use of KSM and ballooning' },
      put: {
        operationId: 'setMemorySettings',
        summary: 'Change the memory limit, or the use of KSM and ballooning',
        description: 'Settings that the request omits are kept. A lower limit stops no VM.',
      },
      sites: 'open',
      audit: 'settings.memory',
    })
