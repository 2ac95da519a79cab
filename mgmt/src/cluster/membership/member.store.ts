import { Id } from '../../core/api/common.schema.ts'
import { keyOf } from '../../core/kinds/keys.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import type { Store } from '../../core/store/store.ts'
import { type Member, MemberRecord, memberRecord } from '../../model/members/member.kind.ts'

export { type Member, MemberRecord }

export const MEMBERS = keyOf(memberRecord)
export const memberKey = (hostId: string): string => keyOf(memberRecord, hostId)

/** Throws for a record that no version of this service can have written. */
export const toMember = (key: string, value: unknown): Member => ({
  ...parseStored(MemberRecord, value),
  id: Id.parse(key.slice(MEMBERS.length)),
})

/** Records of the members. A change is refused when the record was changed in the meantime. */
export function memberStore(store: Store) {
  const records = openRecords(store, memberRecord)
  return {
    async get(hostId: string): Promise<{ member: Member; revision: number } | undefined> {
      const found = await records.get(hostId)
      return found && { member: { ...found.value, id: hostId }, revision: found.revision }
    },
    list: async (): Promise<Member[]> => (await records.list()).map(({ id, value }) => ({ ...value, id })),
    /** The zone of each host that has one and runs VMs, by host id. */
    zones: async (): Promise<Map<string, string>> =>
      new Map(
        (await records.list()).flatMap(({ id, value }) => (value.zone && !value.isWitness ? [[id, value.zone]] : [])),
      ),
    /** False when the record is no longer at `revision` (0: does not exist). */
    put: async (hostId: string, record: MemberRecord, revision: number): Promise<boolean> =>
      (await records.put(hostId, record, revision)) !== undefined,
    change: records.change,
    remove: async (hostId: string): Promise<void> => void (await records.delete(hostId)),
  }
}
