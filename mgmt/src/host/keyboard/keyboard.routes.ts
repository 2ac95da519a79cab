import { IdParams } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { HostKeyboard, KeyboardConfig } from './keyboard.schema.ts'
import type { KeyboardService } from './keyboard.service.ts'

const tags = ['hosts']

/** The layout's index in the list serves as its revision. */
const tagOf = ({ config, layouts }: HostKeyboard): number => layouts.findIndex(({ id }) => id === config.layout)

/** `/hosts/{id}/keyboard`: the layout of the keyboard at the host itself. */
export const keyboardRoutes =
  (service: KeyboardService): Routes =>
  api => {
    api.get(
      '/hosts/:id/keyboard',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getHostKeyboard',
          tags,
          summary: "Get the keyboard layout of a host's console",
          params: IdParams,
          response: { 200: HostKeyboard },
        },
      },
      async (request, reply) => {
        const current = await service.get(request.params.id)
        reply.header('etag', etagOf(tagOf(current)))
        return current
      },
    )

    api.put(
      '/hosts/:id/keyboard',
      {
        config: { permission: 'settings:write', audit: 'host.set-keyboard' },
        schema: {
          operationId: 'setHostKeyboard',
          tags,
          summary: "Set the keyboard layout of a host's console",
          params: IdParams,
          body: KeyboardConfig,
          response: { 200: HostKeyboard },
        },
      },
      async request =>
        await service.set(request.params.id, request.body.layout, current => requireIfMatch(request, tagOf(current))),
    )
  }
