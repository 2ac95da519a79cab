import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { CustomerPortSettings } from './customer-port.schema.ts'
import type { CustomerPortService } from './customer-port.service.ts'

const tags = ['settings']
const path = '/settings/customer-port'

export const customerPortRoutes =
  (service: Pick<CustomerPortService, 'get' | 'change'>): Routes =>
  api => {
    api.get(
      path,
      {
        schema: {
          operationId: 'getCustomerPortSettings',
          tags,
          summary: 'Get the port for customers',
          response: { 200: CustomerPortSettings },
        },
        config: { permission: 'settings:read' },
      },
      async (_request, reply) => {
        const { settings, revision } = await service.get()
        reply.header('etag', etagOf(revision))
        return settings
      },
    )

    api.put(
      path,
      {
        schema: {
          operationId: 'setCustomerPortSettings',
          tags,
          summary: 'Change the port for customers',
          description:
            'It serves the UI and the API only to users and tokens that have nothing but grants in projects.',
          body: CustomerPortSettings,
          response: { 200: CustomerPortSettings },
        },
        config: { permission: 'settings:write', audit: 'settings.customer-port' },
      },
      async request => {
        const { revision } = await service.get()
        requireIfMatch(request, revision)
        return await service.change(request.body, revision)
      },
    )
  }
