import { z } from 'zod'
import { Id, Name } from '../../../core/api/common.schema.ts'
import type { Core } from '../../../core/api/ports.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openKind } from '../../../core/kinds/kind-store.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import { parseStored } from '../../../core/lib/parse-stored.ts'
import { suffixedName } from '../../../core/store/own.ts'
import { siteKind } from '../../../sites/site.kind.ts'
import type { Belonging } from '../../../vms/vm.port.ts'
import { replicationKind, replicationProgressRecord } from '../replication.kind.ts'

const Saved = z.strictObject({
  id: Id,
  name: Name,
  config: replicationKind.config,
  progress: replicationProgressRecord.schema.optional(),
})

/** The replica outlasts its VM. With the former id and progress, the replication continues with it. */
export function replicationInBin(core: Core): Belonging {
  const [replications, progresses] = [
    openKind(core, replicationKind),
    openRecords(core.store, replicationProgressRecord),
  ]
  const hasSite = async (siteId: string | null) => siteId === null || (await readKind(core.store, siteKind).has(siteId))
  return {
    async save(vmId) {
      const found = (await replications.list()).find(({ config }) => config.vmId === vmId)
      if (found === undefined) return undefined
      const { id, name, config } = found
      return { id, name, config, progress: (await progresses.get(id))?.value }
    },
    async restoring(vmId, saved) {
      const { id, name, config, progress } = parseStored(Saved, saved)
      if (!(await hasSite(config.siteId)) || (await replications.has(id)))
        return { steps: [], notes: [`The replication ${name} cannot continue, because its site is gone`] }
      const freeName = (await replications.findByName(name)) ? suffixedName(name, id) : name
      return {
        steps: [
          replications.creating({ id, name: freeName, config }, { createdId: vmId }),
          ...(progress ? [progresses.putting(id, { ...progress, activity: null })] : []),
        ],
        notes: [],
        committed: () => core.events.resource(replicationKind.name, id, 'created'),
      }
    },
  }
}
