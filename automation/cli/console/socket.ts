import { WebSocket } from 'ws'
import type { Client } from '../../client/client.ts'
import { ApiFailure, failure } from '../../client/errors.ts'
import { connectionLost, refusalOf } from '../../client/http.ts'

const NORMAL_CLOSURE = 1000
/** The host closes with 4000 plus the HTTP status. */
const CLOSE_CODES: Record<number, string> = { 4401: 'unauthenticated', 4404: 'not_found', 4409: 'illegal_state' }

/** Connects to a console over the port of the API. `closed` rejects with the host's reason, unless the VM closed it. */
export function openConsole(client: Client, vmId: string, kind: 'serial' | 'vnc') {
  const socket = new WebSocket(`${client.origin}${client.base}/vms/${encodeURIComponent(vmId)}/console/${kind}`, {
    agent: client.agent,
    headers: client.credentials,
    handshakeTimeout: 30_000,
  })
  const closed = new Promise<void>((resolve, reject) => {
    socket.on('error', error => reject(error instanceof ApiFailure ? error : connectionLost(error)))
    socket.on('unexpected-response', (_, response) => refusalOf(response).then(reject, reject))
    socket.on('close', (code, reason) => {
      if (code === NORMAL_CLOSURE) resolve()
      else reject(failure(CLOSE_CODES[code] ?? 'connection_lost', String(reason) || 'The connection was lost.'))
    })
  })
  return { socket, closed }
}
