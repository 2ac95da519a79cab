import type { Duplex } from 'node:stream'
import type { PeerStream } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { readLine } from '../../core/lib/read-line.ts'
import { succeeds } from '../../core/lib/succeeds.ts'
import type { StorageContext } from '../storage.context.ts'
import type { LinkDriver } from './link.driver.ts'
import { type Destination, storeFile } from './transfer.files.ts'
import { interrupted, line, Outcome, parseTransferPath, Wanted } from './transfer.rules.ts'

/** Has `store` write what the owner of a volume sends to a pool of this host, unless it is not being moved there. */
export type Accept = <T>(poolId: string, volumeId: string, store: (to: Destination) => Promise<T>) => Promise<T>

/** Serves the streams on which other hosts send volumes. */
export function transferReceiver(context: StorageContext, link: LinkDriver, accept: Accept) {
  const { core } = context
  /** The files that wait for their data, by the id of the sending host and that of the volume. */
  const expected = new Map<string, { socket: string; streams: Duplex[] }>()

  const receive = async (stream: Duplex, hostId: string, volumeId: string, poolId: string) => {
    const closed = new AbortController()
    for (const event of ['end', 'close']) stream.once(event, () => closed.abort(interrupted()))
    const next = async (signal: AbortSignal): Promise<unknown> =>
      JSON.parse(await readLine(stream, signal).catch(cause => Promise.reject(interrupted(cause))))

    const fill = async (socket: string, signal: AbortSignal) => {
      const streams: Duplex[] = []
      expected.set(hostId + volumeId, { socket, streams })
      try {
        stream.write(line({}))
        if (!Outcome.parse(await next(signal)).isComplete) throw interrupted()
      } finally {
        expected.delete(hostId + volumeId)
        for (const each of streams) each.destroy()
      }
    }

    stream.write(line({}))
    const wanted = Wanted.parse(await next(closed.signal))
    const signal = AbortSignal.any([closed.signal, core.workers.signal])
    return await accept(poolId, volumeId, async to => {
      if (to.volume.hostId !== hostId) throw new ApiError('illegal_state', 'This volume belongs to another host.')
      return await storeFile(context, to, wanted, { link, fill, signal }).catch(async error => {
        // The owner may be gone. Otherwise this is repeated when it aborts the move.
        await succeeds(context.pools.driverOf(poolId).deleteVolume({ id: volumeId }))
        throw signal.aborted ? interrupted(error) : error
      })
    })
  }

  return (stream: Duplex, { hostId, path }: PeerStream): void => {
    const { volumeId, poolId, data } = parseTransferPath(path)
    if (data !== undefined) {
      const file = expected.get(hostId + volumeId)
      if (file === undefined) return void stream.destroy()
      file.streams.push(stream)
      // The sender reports it, and may try without a relay.
      return void link.receive(stream, file.socket, data === 'relay').catch(() => stream.destroy())
    }
    const failed = (error: unknown) => {
      if (error instanceof ApiError) return error
      core.log.error({ err: error, volume: volumeId }, 'a volume cannot be received')
      return new ApiError('internal', 'The target host could not store the volume. See its log.')
    }
    void receive(stream, hostId, volumeId, poolId)
      .then(stored => ({ stored }))
      .catch(error => {
        const { code, message, details } = failed(error)
        return { error: { code, message, details } }
      })
      // A stream with unread data never closes.
      .then(reply => stream.resume().end(line(reply)))
  }
}
