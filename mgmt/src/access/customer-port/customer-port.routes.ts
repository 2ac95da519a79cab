import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { CustomerPortSettings } from './customer-port.schema.ts'
import type { CustomerPortService } from './customer-port.service.ts'

const path = '/settings/customer-port'

export const customerPortRoutes =
  (service: Pick<CustomerPortService, 'get' | 'change'>): Routes =>
  api => {
    const { route } = operationsOf(api, 'settings')

    route(`GET ${path}`, {
      operationId: 'getCustomerPortSettings',
      summary: 'Get the port for customers',
      response: CustomerPortSettings,
      sets: ['ETag'],
      permission: 'settings:read',
      sites: 'open',
      run: async ({ etag }) => {
        const { settings, revision } = await service.get()
        etag(revision)
        return settings
      },
    })

    route(`PUT ${path}`, {
      operationId: 'setCustomerPortSettings',
      summary: 'Change the port for customers',
      description: 'It serves the UI and the API only to users and tokens that have nothing but grants in projects.',
      body: CustomerPortSettings,
      response: CustomerPortSettings,
      ifMatch: 'required',
      permission: 'settings:write',
      sites: 'closed',
      audit: 'settings.customer-port',
      run: async ({ body, ifMatch }) => {
        const { revision } = await service.get()
        ifMatch(revision)
        return await service.change(body, revision)
      },
    })
  }
