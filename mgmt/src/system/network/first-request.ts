import type { Socket } from 'node:net'

/**
 * For a connection that we open ourselves and give to Node's HTTP client. That takes unread bytes for a stale response,
 * and fails with "socket hang up". Before the first request they are the server's handshake or session tickets, so the
 * check is skipped once. Node has no option for this.
 */
export function forFirstRequest<T extends Socket>(socket: T): T {
  const { _handle: handle } = socket as { _handle?: { hasPendingRead?: () => boolean } }
  if (handle)
    handle.hasPendingRead = () => {
      delete handle.hasPendingRead
      return false
    }
  return socket
}
