import { z } from 'zod'
import { Id, Name, shownProject } from '../core/api/common.schema.ts'
import type { Core } from '../core/api/ports.ts'
import { readKind } from '../core/kinds/kind-reader.ts'
import { inItsProject, restorerFor } from '../core/restore/kind-restorer.ts'
import { entriesOf, missing, planEach } from '../core/restore/report.rules.ts'
import type { Restorer } from '../core/restore/restorer.ts'
import { uplinkKey } from './host-networks/host-network.restore.ts'
import { networkKind, overlayNetworkKind } from './network.kind.ts'
import { NetworkConfig } from './network.schema.ts'
import type { NetworkService } from './network.service.ts'

const SavedNetwork = z.strictObject({
  id: Id,
  name: Name,
  ...shownProject,
  config: z.strictObject({ network: NetworkConfig, builtIn: z.boolean() }),
})

/** Restores networks of all types. Unlike other settings, they get new ids. */
export const networkRestorer = ({ store }: Pick<Core, 'store'>, networks: NetworkService): Restorer =>
  restorerFor(networkKind, {
    save: () => networks.list(),
    async plan(site) {
      const existing = [
        ...(await readKind(store, networkKind).list()),
        ...(await readKind(store, overlayNetworkKind).list()),
      ]
      return planEach({ entries: entriesOf(site.report, 'networks'), schema: SavedNetwork, existing }, saved => {
        const { name, projectId } = saved
        const { network: config, builtIn } = saved.config
        if (builtIn) return []
        const planned = missing(saved, {
          refersTo: config.type === 'bridged' && config.uplink ? [uplinkKey(config.uplink)] : [],
          create: async () => (await networks.create({ name, projectId, config })).id,
        })
        return inItsProject(saved, site, planned)
      })
    },
  })
