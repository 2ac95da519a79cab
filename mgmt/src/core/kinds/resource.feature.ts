import type { WithoutHost } from '../api/silent-host.ts'
import { kindRestorer, type RestoreOptions } from '../restore/kind-restorer.ts'
import type { Kind, ResourceOf } from './declarations.ts'
import { type ResourceApi, resourceRoutes } from './resource.routes.ts'
import { createResourceService, type PlainScope, type ResourceCore, type ResourceRules } from './resource.service.ts'

/** A complete feature for a plain resource: its service, its routes, its restorer, and its view while its host does not respond. */
export function resourceFeature<C extends object, S extends PlainScope, Item extends { id: string }>(
  core: ResourceCore,
  kind: Kind<C, S>,
  spec: ResourceRules<C, ResourceOf<C, S>, Item> &
    ResourceApi<NoInfer<C>, NoInfer<Item>> & { restore?: RestoreOptions<NoInfer<C>> },
) {
  const service = createResourceService(core, kind, spec)
  const withoutHost: WithoutHost = {
    [kind.name]: async ({ id }) =>
      await service.view((await service.store.list()).filter(each => 'hostId' in each && each.hostId === id)),
  }
  const restorers = typeof kind.restore === 'string' ? [kindRestorer(service, spec.restore)] : []
  return { service, routes: [resourceRoutes(service, spec)], restorers, ...(kind.isOwned && { withoutHost }) }
}
