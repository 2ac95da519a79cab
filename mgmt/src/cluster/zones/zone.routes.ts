import { z } from 'zod'
import { Name } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import type { ClusterPort } from '../cluster.port.ts'
import { ZoneFailurePreview } from '../map/map.schema.ts'
import type { MapService } from '../map/map.service.ts'
import { describeZones } from './zone.rules.ts'
import { Zone } from './zone.schema.ts'

const tags = ['cluster']

export const zoneRoutes =
  (cluster: Pick<ClusterPort, 'get'>, map: Pick<MapService, 'previewZoneFailure'>): Routes =>
  api => {
    api.get(
      '/cluster/zones',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'listZones',
          tags,
          summary: 'List the zones with their hosts and votes',
          response: { 200: z.strictObject({ items: z.array(Zone) }) },
        },
      },
      async () => ({ items: describeZones((await cluster.get()).members) }),
    )
    api.get(
      '/cluster/zones/:name/failure-preview',
      {
        config: { permission: 'vms:read' },
        schema: {
          operationId: 'previewZoneFailure',
          tags,
          summary: 'Preview what happens to quorum and VMs if a zone fails now',
          params: z.strictObject({ name: Name }),
          response: { 200: ZoneFailurePreview },
        },
      },
      async ({ params }) => await map.previewZoneFailure(params.name),
    )
  }
