import { json } from 'node:stream/consumers'
import type { z } from 'zod'
import type { MemberPort } from '../core/api/peers.ts'
import { parseStored } from '../core/lib/parse-stored.ts'
import type { TimelineGap } from './timeline.schema.ts'

export const PEER_PATH = '/cluster/timeline'

interface Question<T> {
  path: string
  query?: Record<string, string | number | undefined>
  body?: object
  schema: z.ZodType<T>
  signal: AbortSignal
}

/** The response of another host's timeline, or why there is none. It needs no quorum. */
export async function askHost<T extends object>(
  peers: MemberPort,
  hostId: string,
  { path, query = {}, body, schema, signal }: Question<T>,
): Promise<T | TimelineGap['reason']> {
  const given = Object.entries(query).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]]))
  try {
    const response = await peers.request(hostId, {
      path: `/api/v1${PEER_PATH}/${path}?${new URLSearchParams(Object.fromEntries(given))}`,
      signal,
      ...(body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
    })
    return parseStored(schema, await json(response))
  } catch {
    return 'not-responding'
  }
}
