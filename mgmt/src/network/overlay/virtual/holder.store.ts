import { z } from 'zod'
import { Id } from '../../../core/api/common.schema.ts'
import { defineRecord } from '../../../core/kinds/declarations.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import type { Store } from '../../../core/store/store.ts'
import type { Holder } from './virtual.rules.ts'

const holderRecord = defineRecord({
  key: 'virtual-addresses/',
  schema: z.strictObject({ format: z.literal(1), networkId: Id, address: z.ipv4(), adapterId: Id }),
  scope: 'cluster',
})

const idOf = ({ networkId, address }: Holder) => `${networkId}-${address.replaceAll('.', '-')}`

/** Who has each virtual address. A write has no effect when the record has changed since `revision`. */
export function holderStore(store: Store) {
  const records = openRecords(store, holderRecord)
  return {
    follow: records.follow,
    list: async (): Promise<Holder[]> =>
      (await records.listReadable()).map(({ value, revision }) => ({ ...value, revision })),
    async put(holder: Holder): Promise<void> {
      const { networkId, address, adapterId, revision } = holder
      await records.put(idOf(holder), { format: 1, networkId, address, adapterId }, revision)
    },
    delete: (holder: Holder) => records.delete(idOf(holder), holder.revision),
  }
}
