import { digestOf } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { FailoverSettings, FailoverState } from '../../model/members/failover.schema.ts'
import type { FailoverService } from './failover.service.ts'

const revisionOf = ({ enabled, lostStorage }: FailoverSettings) => digestOf([enabled, lostStorage])

/** `/cluster/high-availability`: whether VMs of failed hosts start on others. */
export const failoverRoutes =
  (service: FailoverService): Routes =>
  api => {
    const { route } = operationsOf(api, 'cluster')

    const path = '/cluster/high-availability'
    route(`GET ${path}`, {
      operationId: 'getHighAvailability',
      summary: 'Get the high availability status',
      response: FailoverState,
      sets: ['ETag'],
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ etag }) => {
        const state = await service.get()
        etag(revisionOf(state))
        return state
      },
    })
    route(`PATCH ${path}`, {
      operationId: 'updateHighAvailability',
      summary: 'Enable or disable high availability',
      body: FailoverSettings,
      response: FailoverState,
      ifMatch: 'optional',
      sets: ['ETag'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.high-availability',
      run: async ({ body, honourIfMatch, etag }) => {
        const revision = async () => revisionOf(await service.get())
        const state = await honourIfMatch(revision, () => service.set(body))
        etag(revisionOf(state))
        return state
      },
    })
  }
