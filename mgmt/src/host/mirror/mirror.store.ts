import { z } from 'zod'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { isSameValue } from '../../core/kinds/unknown-fields.ts'
import type { Store } from '../../core/store/store.ts'
import type { MirrorDisk } from './mirror.schema.ts'

const Stored = z.strictObject({
  format: z.literal(1),
  members: z.array(z.strictObject({ disk: z.string(), model: z.string(), serial: z.string() })),
})

const mirrorRecord = defineRecord({ key: 'settings/mirror-', schema: Stored, scope: 'host' })

/** Records the disks of a complete mirror, because a missing disk can no longer be identified. */
export function mirrorStore(store: Store) {
  const records = openRecords(store, mirrorRecord)
  return {
    async get(hostId: string): Promise<MirrorDisk[]> {
      return (await records.get(hostId))?.value.members ?? []
    },

    /** Only writes changes. */
    async put(hostId: string, members: MirrorDisk[]): Promise<void> {
      const known = members.map(({ disk, model, serial }) => ({ disk, model, serial }))
      if (isSameValue((await records.get(hostId))?.value.members, known)) return
      await records.put(hostId, { format: 1, members: known })
    },
  }
}
