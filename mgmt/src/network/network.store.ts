import type { z } from 'zod'
import type { Resource, StoredRecord } from '../core/kinds/declarations.ts'
import { readKind } from '../core/kinds/kind-reader.ts'
import { type KindStore, openKind, type RecordKeeper } from '../core/kinds/kind-store.ts'
import { networkKind, overlayNetworkKind } from './network.kind.ts'
import { routerKind } from './routers/router.kind.ts'
import { checkRoutedChange } from './routers/validation.rules.ts'
import { isTunnelled } from './type.rules.ts'

type Config = z.infer<typeof networkKind.config>
type Overlay = Resource<z.infer<typeof overlayNetworkKind.config>>

export type StoredNetwork = StoredRecord<Config>
export type NetworkRecords = Pick<KindStore<Config>, 'get' | 'require' | 'list' | 'create' | 'update' | 'delete'>

/** The records of all networks. Any host may change an overlay network, so each sees it as its own. */
export function networkRecords(core: RecordKeeper & { readonly hostId: string }): NetworkRecords {
  const routers = readKind(core.store, routerKind)
  const others = openKind(core, networkKind, {
    check: async (next, before) =>
      checkRoutedChange(next, [before?.config.network, next.config.network], await routers.list()),
  })
  const overlays = openKind(core, overlayNetworkKind, {
    check: async (next, before) => checkRoutedChange(next, [before?.config, next.config], await routers.list()),
  })
  /** An overlay network has no phases: what is missing on a host is repaired at any time. */
  const asNetwork = ({ config, ...overlay }: Overlay): StoredNetwork => ({
    ...overlay,
    config: { network: config, builtIn: false },
    phase: 'ready',
    hostId: core.hostId,
  })
  const getOverlay = async (id: string) => {
    const overlay = await overlays.get(id)
    return overlay && asNetwork(overlay)
  }
  return {
    get: async id => (await getOverlay(id)) ?? (await others.get(id)),
    require: async id => (await getOverlay(id)) ?? (await others.require(id)),
    list: async () => [...(await others.list()), ...(await overlays.list()).map(asNetwork)],
    async create(record) {
      const { id, name, projectId, config } = record
      if (!isTunnelled(config.network)) return await others.create(record)
      return asNetwork(await overlays.create({ ...(id && { id }), name, projectId, config: config.network }))
    },
    async update(id, change, ifRevision, options) {
      const overlay = await getOverlay(id)
      if (overlay === undefined) return await others.update(id, change, ifRevision, options)
      const { name, config } = typeof change === 'function' ? change(overlay) : change
      const network = config && overlayNetworkKind.config.parse(config.network)
      return asNetwork(await overlays.update(id, { name, config: network }, ifRevision ?? overlay.revision))
    },
    delete: async (id, ...more) => await ((await overlays.has(id)) ? overlays : others).delete(id, ...more),
  }
}
