import { z } from 'zod'
import { IdParams } from '../../../core/api/common.schema.ts'
import { digestOf, etagOf, honourIfMatch } from '../../../core/api/etag.ts'
import type { Routes } from '../../../core/api/http.ts'
import { Bmc, BmcList, BmcSettings, BmcTest, BmcTestRequest, SystemIdentity } from './bmc.schema.ts'
import type { BmcService } from './bmc.service.ts'

const tags = ['cluster']
const revisionOf = (all: readonly Bmc[]) =>
  digestOf(all.map(({ problem: _, hostName: _name, ...settings }) => settings))

/** `/cluster/members/{id}/bmc`: the management controllers through which failed hosts are powered off. */
export const bmcRoutes =
  (service: BmcService): Routes =>
  api => {
    const path = '/cluster/members/:id/bmc'
    const revisionNow = async () => revisionOf(await service.list())
    api.get(
      '/cluster/bmcs',
      {
        config: { permission: 'hosts:read' },
        schema: { operationId: 'listBmcs', tags, summary: 'List the BMCs of the hosts', response: { 200: BmcList } },
      },
      async (_, reply) => {
        const items = await service.list()
        reply.header('etag', etagOf(revisionOf(items)))
        return { items }
      },
    )
    api.put(
      path,
      {
        config: { permission: 'settings:write', audit: 'cluster.bmc.set' },
        schema: {
          operationId: 'setBmc',
          tags,
          summary: 'Test and save the BMC of a host',
          params: IdParams,
          body: BmcSettings,
          response: { 200: Bmc },
        },
      },
      async (request, reply) => {
        const bmc = await honourIfMatch(request, revisionNow, () => service.set(request.params.id, request.body))
        reply.header('etag', etagOf(await revisionNow()))
        return bmc
      },
    )
    api.delete(
      path,
      {
        config: { permission: 'settings:write', audit: 'cluster.bmc.remove' },
        schema: {
          operationId: 'removeBmc',
          tags,
          summary: 'Remove the BMC of a host',
          params: IdParams,
          response: { 204: z.undefined() },
        },
      },
      async (request, reply) => {
        await honourIfMatch(request, revisionNow, () => service.remove(request.params.id))
        return reply.code(204).send()
      },
    )
    api.post(
      `${path}/actions/test`,
      {
        config: { permission: 'settings:write', audit: 'cluster.bmc.test' },
        schema: {
          operationId: 'testBmc',
          tags,
          summary: 'Read the power state and identity of a host from its BMC',
          params: IdParams,
          body: BmcTestRequest,
          response: { 200: BmcTest },
        },
      },
      async request => await service.test(request.params.id, request.body.settings),
    )
    api.get(
      '/hosts/:id/identity',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getHostIdentity',
          tags: ['hosts'],
          summary: 'Get the system UUID and serial number of a host',
          params: IdParams,
          response: { 200: SystemIdentity },
        },
      },
      async request => await service.ownIdentity(request.params.id),
    )
  }
