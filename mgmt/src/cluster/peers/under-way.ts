import { setTimeout as delay } from 'node:timers/promises'

type Counted = { readonly bytesRead: number; readonly bytesWritten: number }

/** The parts of a request that are used here. */
export interface SentRequest {
  readonly socket: Counted | null
  destroy(error: Error): unknown
  once(event: 'close' | 'socket', listener: (socket: Counted) => void): unknown
}

const FIRST_MS = 1_000
const AGAIN_MS = 5_000
/** A large transfer may stall for longer than a request that can be repeated. */
const LARGE = { bytes: 16 * 1024 ** 2, waitMs: 30_000 }

const bytesOf = (socket: Counted | null): number => (socket ? socket.bytesRead + socket.bytesWritten : 0)

/** Requests to other hosts that have not ended. */
export function createUnderWay(signal: AbortSignal, [firstMs, againMs] = [FIRST_MS, AGAIN_MS]) {
  /** By host, with the bytes that the connection had transferred for earlier requests. */
  const byHost = new Map<string, Map<SentRequest, number>>()
  return {
    add(hostId: string, request: SentRequest): void {
      const own = byHost.get(hostId) ?? new Map<SentRequest, number>()
      byHost.set(hostId, own.set(request, bytesOf(request.socket)))
      request.once('socket', socket => own.has(request) && own.set(request, bytesOf(socket)))
      request.once('close', () => own.delete(request))
    },
    /**
     * Ends the requests to a host that does not respond, except uploads and downloads that make progress: an overloaded host
     * may miss a check, which is no reason to repeat a transfer of many gigabytes.
     */
    async endStuck(hostId: string, isLost: () => boolean): Promise<void> {
      let open = [...(byHost.get(hostId) ?? [])].map(([request, begun]) => {
        const bytes = bytesOf(request.socket)
        return { request, bytes, stillMs: 0, allowedMs: bytes - begun < LARGE.bytes ? 0 : LARGE.waitMs }
      })
      let waitMs = firstMs
      do {
        await delay(waitMs, undefined, { signal, ref: false })
        for (const each of open) {
          const now = bytesOf(each.request.socket)
          each.stillMs = now > each.bytes ? 0 : each.stillMs + waitMs
          each.bytes = now
        }
        const isStuck = ({ stillMs, allowedMs }: (typeof open)[number]) => stillMs > allowedMs
        for (const { request } of open.filter(isStuck)) request.destroy(new Error('the host is gone'))
        open = open.filter(each => !isStuck(each))
        waitMs = againMs
      } while (open.length > 0 && isLost())
    },
  }
}
