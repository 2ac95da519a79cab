import type { IncomingMessage } from 'node:http'
import type { Duplex } from 'node:stream'
import { ACCESS_CHECK_MS } from '../../core/api/access.ts'
import { ApiError } from '../../core/api/errors.ts'
import { repeatEvery } from '../../core/lib/repeat.ts'
import type { PeerClient } from './client.ts'
import { silentHost } from './client.ts'
import { callerOf, type Exchange, headersToForward } from './forward-request.ts'

/** Unchanged header lines, because both sides negotiate with them. */
const headOf = ({ statusCode, statusMessage, rawHeaders }: IncomingMessage): string => {
  const lines = [`HTTP/1.1 ${statusCode} ${statusMessage}`]
  for (let index = 0; index < rawHeaders.length; index += 2) {
    lines.push(`${rawHeaders[index]}: ${rawHeaders[index + 1]}`)
  }
  return `${lines.join('\r\n')}\r\n\r\n`
}

/** Connects a WebSocket to the member that serves it. Resolves when it is open. */
export async function tunnel(
  peers: Pick<PeerClient, 'open' | 'contacts' | 'nameOf'>,
  hostId: string,
  { request, reply }: Exchange,
  open: Set<Duplex>,
): Promise<void> {
  const { responds, since } = peers.contacts.of(hostId)
  if (!responds) throw silentHost(peers.nameOf(hostId), since)
  const client: Duplex = request.raw.socket
  const outgoing = peers.open(hostId, {
    path: request.url,
    headers: { ...headersToForward(request.headers), connection: 'Upgrade', upgrade: 'websocket' },
    caller: callerOf(request),
  })
  const { response, server, head } = await new Promise<{ response: IncomingMessage; server: Duplex; head: Buffer }>(
    (resolve, reject) => {
      outgoing.once('upgrade', (response, server, head) => resolve({ response, server, head }))
      outgoing.once('response', response => {
        response.resume()
        reject(new ApiError('unavailable', `The host ${peers.nameOf(hostId)} refused it (${response.statusCode}).`))
      })
      outgoing.once('error', error => reject(silentHost(peers.nameOf(hostId), null, error)))
      client.once('close', () => outgoing.destroy())
      outgoing.end()
    },
  )
  reply.hijack()
  client.write(headOf(response))
  if (head.length > 0) client.write(head)
  const check = repeatEvery(ACCESS_CHECK_MS, () => request.stillAllowed() || end())
  const end = () => {
    check.stop()
    open.delete(client)
    client.destroy()
    server.destroy()
  }
  open.add(client)
  for (const side of [client, server]) side.once('close', end).on('error', end)
  client.pipe(server).pipe(client)
}
