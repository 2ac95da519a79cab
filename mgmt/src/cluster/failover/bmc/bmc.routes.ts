import { IdParams } from '../../../core/api/common.schema.ts'
import { digestOf } from '../../../core/api/etag.ts'
import type { Routes } from '../../../core/api/http.ts'
import { operationsOf } from '../../../core/api/operations.ts'
import { Bmc, BmcList, BmcSettings, BmcTest, BmcTestRequest, SystemIdentity } from './bmc.schema.ts'
import type { BmcService } from './bmc.service.ts'

const revisionOf = (all: readonly Bmc[]) =>
  digestOf(all.map(({ problem: _, hostName: _name, ...settings }) => settings))

/** `/cluster/members/{id}/bmc`: the management controllers through which failed hosts are powered off. */
export const bmcRoutes =
  (service: BmcService): Routes =>
  api => {
    const { route } = operationsOf(api, 'cluster')

    const path = '/cluster/members/:id/bmc'
    const revisionNow = async () => revisionOf(await service.list())
    route('GET /cluster/bmcs', {
      operationId: 'listBmcs',
      summary: 'List the BMCs of the hosts',
      response: BmcList,
      sets: ['ETag'],
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ etag }) => {
        const items = await service.list()
        etag(revisionOf(items))
        return { items }
      },
    })
    route(`PUT ${path}`, {
      operationId: 'setBmc',
      summary: 'Test and save the BMC of a host',
      params: IdParams,
      body: BmcSettings,
      response: Bmc,
      ifMatch: 'optional',
      sets: ['ETag'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.bmc.set',
      run: async ({ id, body, honourIfMatch, etag }) => {
        const bmc = await honourIfMatch(revisionNow, () => service.set(id, body))
        etag(await revisionNow())
        return bmc
      },
    })
    route(`DELETE ${path}`, {
      operationId: 'removeBmc',
      summary: 'Remove the BMC of a host',
      params: IdParams,
      ifMatch: 'optional',
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.bmc.remove',
      run: ({ id, honourIfMatch }) => honourIfMatch(revisionNow, () => service.remove(id)),
    })
    route(`POST ${path}/actions/test`, {
      operationId: 'testBmc',
      summary: 'Read the power state and identity of a host from its BMC',
      params: IdParams,
      body: BmcTestRequest,
      response: BmcTest,
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.bmc.test',
      run: ({ id, body }) => service.test(id, body.settings),
    })
    route('GET /hosts/:id/identity', {
      operationId: 'getHostIdentity',
      tags: ['hosts'],
      summary: 'Get the system UUID and serial number of a host',
      response: SystemIdentity,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id }) => service.ownIdentity(id),
    })
  }
