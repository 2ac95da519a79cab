import type { FastifyRequest } from 'fastify'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { pagesOfOtherHosts } from '../../core/api/other-hosts.ts'
import { highestRows } from './heat-map.rules.ts'
import { HeatMap, type HeatMapQuery, type HeatMapRow, HostHeatMapQuery, VmHeatMapQuery } from './heat-map.schema.ts'
import type { HeatMaps } from './heat-map.service.ts'

export const heatMapRoutes =
  (heatMaps: HeatMaps): Routes =>
  api => {
    const { route } = operationsOf(api, 'hosts')

    const ofAllHosts = async (request: FastifyRequest, target: 'hosts' | 'vms', query: HeatMapQuery) => {
      // With the same end, all hosts use the same steps.
      const { metric, seconds, limit, end = Math.ceil(Date.now() / 1000) } = query
      const path = `monitoring/heat-maps/${target}?metric=${metric}&seconds=${seconds}&end=${end}&limit=${limit}`
      const [own, others] = await Promise.all([
        heatMaps(target, { ...query, end }),
        pagesOfOtherHosts<HeatMapRow>(request, path),
      ])
      const all = [own, ...others]
      const items = highestRows(
        all.flatMap(page => page.items),
        limit,
      )
      return { ...own, items, total: all.reduce((sum, page) => sum + page.total, 0) }
    }

    route('GET /monitoring/heat-maps/hosts', {
      operationId: 'getHostHeatMap',
      summary: 'Get one metric of all hosts over time',
      query: HostHeatMapQuery,
      response: HeatMap,
      permission: 'hosts:read',
      sites: 'open',
      servedBy: 'any',
      run: ({ query, request }) => ofAllHosts(request, 'hosts', query),
    })

    route('GET /monitoring/heat-maps/vms', {
      operationId: 'getVmHeatMap',
      tags: ['vms'],
      summary: 'Get one metric over time, for the VMs with the highest averages',
      query: VmHeatMapQuery,
      response: HeatMap,
      permission: 'vms:read',
      sites: 'open',
      servedBy: 'any',
      run: ({ query, request }) => ofAllHosts(request, 'vms', query),
    })
  }
