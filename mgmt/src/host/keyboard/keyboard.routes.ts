import type { Routes } from '../../core/api/http.ts'
import { addHostSettingsRoutes } from '../../core/api/settings.routes.ts'
import { HostKeyboard, KeyboardConfig } from './keyboard.schema.ts'
import type { KeyboardService } from './keyboard.service.ts'

/** `/hosts/{id}/keyboard`: the layout of the keyboard at the host itself. */
export const keyboardRoutes =
  (service: KeyboardService): Routes =>
  api => {
    addHostSettingsRoutes(api, service, {
      path: '/hosts/:id/keyboard',
      tag: 'hosts',
      response: HostKeyboard,
      body: KeyboardConfig,
      get: { operationId: 'getHostKeyboard', summary: "Get the keyboard layout of a host's console" },
      put: { operationId: 'setHostKeyboard', summary: "Set the keyboard layout of a host's console" },
      sites: 'open',
      audit: 'host.set-keyboard',
    })
  }
