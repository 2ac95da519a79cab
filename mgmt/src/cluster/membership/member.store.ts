import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { kindPrefix, recordKey } from '../../core/store/keys.ts'
import type { Store } from '../../core/store/store.ts'

const Port = z.number().int().min(1).max(65_535)

/**
 * The shared record of a member. The host writes it itself, except for its state, which the host that adds or removes
 * it sets.
 */
export const MemberRecord = z.strictObject({
  format: z.literal(1),
  name: z.string(),
  addresses: z.array(z.string()),
  /** HTTPS port of the UI and the API. */
  port: Port,
  ports: z.strictObject({ api: Port, store: Port, storePeers: Port, gossip: Port }),
  version: z.string(),
  /** The highest feature level that its version supports. */
  level: z.number().int(),
  /** It does not roll back below this level. Absent means 1. */
  confirmedLevel: z.number().int().optional(),
  state: z.enum(['joining', 'active', 'leaving']),
  voter: z.boolean(),
  /** It is a voter, and its member of etcd does not respond. */
  isSilent: z.boolean().optional(),
  joinedAt: Timestamp,
  /** Highest x86-64 level that its VMs can have. Earlier versions do not report it. */
  cpuLevel: z.number().int().optional(),
})
export type MemberRecord = z.infer<typeof MemberRecord>
export type Member = MemberRecord & { readonly id: string }

export const MEMBERS = kindPrefix('members')
export const memberKey = (hostId: string): string => recordKey('members', hostId)

/** Throws for a record that no version of this service can have written. */
export const toMember = (key: string, value: unknown): Member => ({
  ...parseStored(MemberRecord, value),
  id: Id.parse(key.slice(MEMBERS.length)),
})

/** Records of the members. A change is refused when the record was changed in the meantime. */
export function memberStore(store: Store) {
  return {
    async get(hostId: string): Promise<{ member: Member; revision: number } | undefined> {
      const entry = await store.get(memberKey(hostId))
      return entry === undefined ? undefined : { member: toMember(entry.key, entry.value), revision: entry.revision }
    },
    async list(): Promise<Member[]> {
      const { entries } = await store.list(MEMBERS)
      return entries.map(({ key, value }) => toMember(key, value))
    },
    /** False when the record is no longer at `revision` (0: does not exist). */
    async put(hostId: string, record: MemberRecord, revision: number): Promise<boolean> {
      const key = memberKey(hostId)
      const put = { op: 'put' as const, key, value: MemberRecord.parse(record) }
      return (await store.commit([put], [{ key, revision }])).ok
    },
    async remove(hostId: string): Promise<void> {
      await store.commit([{ op: 'delete', key: memberKey(hostId) }])
    },
  }
}
