import { z } from 'zod'
import { Id, Timestamp } from '../core/api/common.schema.ts'
import { TimelineQuery } from './timeline.schema.ts'

/* What hosts exchange. An entry travels as the text that was hashed, so that any version can copy and check it. */

export const ChainLink = z.strictObject({
  seq: z.number().int().min(1),
  previous: z.string().max(64).meta({ description: 'hash of the record before; for the first, the id of the chain' }),
  hash: z.string().max(64).meta({ description: 'SHA-256 of `previous`, a line feed, and `body`' }),
  body: z.string().max(262_144).meta({ description: 'a timeline entry, as JSON' }),
})
export type ChainLink = z.infer<typeof ChainLink>

/** The end of a chain; `seq` is 0 while it is empty. */
export const ChainHead = z.strictObject({ seq: z.number().int().min(0), hash: z.string() })
export type ChainHead = z.infer<typeof ChainHead>

export const ChainCopy = z.strictObject({ chainId: Id, stream: z.string().max(32), links: z.array(ChainLink).max(100) })
export type ChainCopy = z.infer<typeof ChainCopy>

export const HeldLink = ChainLink.extend({ chainId: Id, hostId: Id })
export type HeldLink = z.infer<typeof HeldLink>

export const HeldQuery = TimelineQuery.extend({ detail: z.coerce.number().int().min(0).max(2) })
export type HeldQuery = z.infer<typeof HeldQuery>

/** The matching records that a host has, its own and copies, and how far its copies reach. */
export const HeldRecords = z.strictObject({
  links: z.array(HeldLink),
  copies: z.array(z.strictObject({ chainId: Id, hostId: Id, since: Timestamp.nullable(), until: Timestamp })),
})
export type HeldRecords = z.infer<typeof HeldRecords>

export const ChainReport = z.strictObject({
  chains: z.array(
    z.strictObject({
      id: Id,
      hostId: Id,
      records: z.number().int(),
      head: ChainHead,
      problems: z.array(z.string()),
    }),
  ),
})
export type ChainReport = z.infer<typeof ChainReport>

export const ChainComparison = z.strictObject({ id: Id, seq: z.coerce.number().int().min(0), hash: z.string().max(64) })

/** Whether a host's own chain contains the record that a copy ends with. */
export const ChainVerdict = z.strictObject({ verdict: z.enum(['same', 'expired', 'different', 'missing']) })
export type ChainVerdict = z.infer<typeof ChainVerdict>
