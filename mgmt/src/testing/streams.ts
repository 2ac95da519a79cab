import { type Duplex, duplexPair } from 'node:stream'
import type { StreamPort } from '../cluster/cluster.port.ts'
import { streamServer } from '../cluster/peers/streams.ts'
import { ApiError } from '../core/api/errors.ts'

/** Connections between the services of several hosts in this process. */
export function testStreams() {
  const serving = new Map<string, ReturnType<typeof streamServer>>()
  const open = new Set<{ hostIds: string[]; stream: Duplex }>()
  return {
    of: (hostId: string): StreamPort => ({
      async openStream(to, path, signal) {
        signal.throwIfAborted()
        const serve = serving.get(to)?.accept
        if (serve === undefined) throw new ApiError('unavailable', 'The host does not respond.')
        const [here, there] = duplexPair()
        const entry = { hostIds: [hostId, to], stream: here }
        open.add(entry)
        here
          .on('error', () => {})
          .once('close', () => {
            open.delete(entry)
            there.destroy()
          })
        there.on('error', () => {}).once('close', () => here.destroy())
        signal.addEventListener('abort', () => here.destroy(), { once: true })
        serve(there, { hostId, path })
        return here
      },
      serveStreams(serve, prefix) {
        const server = serving.get(hostId) ?? streamServer()
        serving.set(hostId, server)
        server.use(serve, prefix)
      },
    }),
    /** The service of this host ends; the next one serves again. */
    cut(hostId: string) {
      serving.delete(hostId)
      for (const { hostIds, stream } of open) if (hostIds.includes(hostId)) stream.destroy()
    },
  }
}
