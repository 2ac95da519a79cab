import { text } from 'node:stream/consumers'
import { z } from 'zod'
import type { PeerClient } from './client.ts'

const ASK_MS = 5_000

const View = z.object({ members: z.array(z.object({ id: z.string(), status: z.string() })) })

/**
 * One of the members `askedIds` that reaches a host, which may be that host itself. A single broken link must not make a
 * host look failed.
 */
export async function whoReaches(
  client: Pick<PeerClient, 'request' | 'contacts'>,
  hostId: string,
  askedIds: readonly string[],
): Promise<string | undefined> {
  if (client.contacts.of(hostId).responds) return hostId
  const ask = async (id: string) => {
    const response = await client.request(id, { path: '/api/v1/cluster', signal: AbortSignal.timeout(ASK_MS) })
    const { members } = View.parse(JSON.parse(await text(response)))
    return members.some(member => member.id === hostId && member.status === 'online') ? id : undefined
  }
  const responding = askedIds.filter(id => client.contacts.of(id).responds)
  return (await Promise.all(responding.map(id => ask(id).catch(() => undefined)))).find(id => id !== undefined)
}
