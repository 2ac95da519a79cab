import { z } from 'zod'
import { fromBase64, toBase64 } from '../../../system/etcd/client.ts'
import type { Remote } from './copy.ts'

/**
 * Written last when a cluster is filled: the offset of etcd's revisions. Keys of records begin with a slash, those of
 * this engine do not.
 */
export const ORIGIN = 'origin'
/** Written at the same time: increases each time the cluster is recovered from a loss of quorum. */
export const GENERATION = 'generation'

/** etcd omits zero values, and writes 64-bit numbers as text. */
const Int = z.coerce.number().default(0)
const Header = z.object({ cluster_id: z.coerce.bigint(), revision: Int })
const KeyValue = z.object({
  key: z.string().transform(fromBase64),
  value: z.string().default('').transform(fromBase64),
  mod_revision: Int,
  create_revision: Int,
})
type KeyValue = z.infer<typeof KeyValue>

export const RangeResponse = z.object({
  header: Header,
  kvs: z.array(KeyValue).default([]),
  more: z.boolean().default(false),
})

export const TxnResponse = z.object({
  header: Header,
  succeeded: z.boolean().default(false),
  responses: z
    .array(z.object({ response_range: z.object({ kvs: z.array(KeyValue).default([]) }).optional() }))
    .default([]),
})

export const WatchResponse = z.object({
  header: Header,
  /** Set when the requested history was deleted. */
  compact_revision: Int,
  canceled: z.boolean().default(false),
  cancel_reason: z.string().default(''),
  /** More of the same revision may follow. */
  fragment: z.boolean().default(false),
  events: z.array(z.object({ type: z.enum(['PUT', 'DELETE']).default('PUT'), kv: KeyValue })).default([]),
})

export const LeaseResponse = z.object({ header: Header, ID: z.string(), TTL: Int })
export const KeepAliveResponse = z.object({ result: z.object({ TTL: Int }) })
export const HeaderResponse = z.object({ header: Header })

/** A key in etcd, with revisions as the store counts them. */
export const toRemote = ({ key, value, mod_revision, create_revision }: KeyValue, offset: number): Remote => ({
  key,
  value,
  revision: mod_revision + offset,
  createRevision: create_revision + offset,
})

/** Everything from `after` on, or all. */
export const rangeAfter = (after = '') => ({ key: toBase64(`${after}\0`), range_end: toBase64('\0') })
