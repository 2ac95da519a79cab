import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { readBootId } from '../../system/machine/machine-id.ts'
import type { ChangeExecutor } from './change.port.ts'
import { changeRoutes } from './change.routes.ts'
import type { ChangeKind } from './change.schema.ts'
import { type ChangeService, createChangeService } from './change.service.ts'

export async function changesFeature(
  { core }: FeatureContext,
  ports: Ports,
  executors: Record<ChangeKind, ChangeExecutor>,
): Promise<Feature<ChangeService>> {
  const service = createChangeService(core, {
    bootId: await readBootId(),
    hostIds: ports.hosts.hostIds,
    executors,
    suspendFailover: during => ports.protection.suspendFailover(during),
  })
  return { service, routes: [changeRoutes(service)], background: { changes: service } }
}
