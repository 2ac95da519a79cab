import { z } from 'zod'
import { Name } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import type { ClusterPort } from '../cluster.port.ts'
import { ZoneFailurePreview } from '../map/map.schema.ts'
import type { MapService } from '../map/map.service.ts'
import { describeZones } from './zone.rules.ts'
import { Zone } from './zone.schema.ts'

export const zoneRoutes =
  (cluster: Pick<ClusterPort, 'get'>, map: Pick<MapService, 'previewZoneFailure'>): Routes =>
  api => {
    const { route } = operationsOf(api, 'cluster')

    route('GET /cluster/zones', {
      operationId: 'listZones',
      summary: 'List the zones with their hosts and votes',
      response: z.strictObject({ items: z.array(Zone) }),
      permission: 'hosts:read',
      sites: 'open',
      run: async () => ({ items: describeZones((await cluster.get()).members) }),
    })
    route('GET /cluster/zones/:name/failure-preview', {
      operationId: 'previewZoneFailure',
      summary: 'Preview what happens to quorum and VMs if a zone fails now',
      params: z.strictObject({ name: Name }),
      response: ZoneFailurePreview,
      permission: 'vms:read',
      sites: 'open',
      run: ({ name }) => map.previewZoneFailure(name),
    })
  }
