import type { Duplex } from 'node:stream'
import type { StreamPort } from '../../cluster/cluster.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import { readLine } from '../../core/lib/read-line.ts'
import type { Destination } from '../vm.driver.ts'
import { PeerReply, type PeerRequest, type PeerResult, pathOf } from './compatibility.ts'

const REPLY_MS = 120_000
/** A target host that does not respond learns from the record what it has to do. */
const REQUEST_MS = 15_000

type Peers = Pick<StreamPort, 'openStream'>

export function reply(stream: Duplex, result: PeerResult = {}): void {
  stream.write(`${JSON.stringify(result)}\n`)
}

export function replyError(stream: Duplex, error: unknown): void {
  const { code, message } =
    error instanceof ApiError ? error : new ApiError('internal', 'The request failed on the target host. See its log.')
  stream.write(`${JSON.stringify({ error: { code, message } })}\n`)
}

/** Reads the next reply on a connection. Throws the error that it contains. */
export async function readReply(stream: Duplex, signal?: AbortSignal): Promise<PeerResult> {
  const { error, ...result } = PeerReply.parse(JSON.parse(await readLine(stream, signal)))
  if (error !== undefined) throw new ApiError(error.code, error.message)
  return result
}

/** Resolves with the connection when the target host has agreed. Throws its error. */
export async function request(
  peers: Peers,
  hostId: string,
  path: string,
  signal: AbortSignal,
  deadlineMs = REPLY_MS,
): Promise<PeerResult & { stream: Duplex }> {
  const stream = await peers.openStream(hostId, path, signal)
  try {
    const result = await readReply(stream, AbortSignal.any([signal, AbortSignal.timeout(deadlineMs)])).catch(cause => {
      if (cause instanceof ApiError) throw cause
      signal.throwIfAborted()
      throw new ApiError('unavailable', 'The target host did not respond. Try again.', { cause })
    })
    return { ...result, stream }
  } catch (error) {
    stream.destroy()
    throw error
  }
}

/** A short request. It uses the management network, because it may decide where the guest runs. */
export async function ask(peers: Peers, targetId: string, vmId: string, what: PeerRequest): Promise<PeerResult> {
  const { stream, ...result } = await request(peers, targetId, pathOf(vmId, what), AbortSignal.timeout(REQUEST_MS))
  stream.destroy()
  return result
}

/** Opens the session of a transfer, over the migration network. Its channels end with it. `signal` only ends the opening. */
export async function openSession(
  peers: Peers,
  targetId: string,
  vmId: string,
  signal: AbortSignal,
  what: 'receive' | 'rejoin' = 'receive',
) {
  signal.throwIfAborted()
  const bulk: Peers = { openStream: (hostId, path, until) => peers.openStream(hostId, path, until, 'migration') }
  const ending = new AbortController()
  const cancel = () => ending.abort(signal.reason)
  signal.addEventListener('abort', cancel, { once: true })
  const opening = request(bulk, targetId, pathOf(vmId, what), ending.signal)
  const {
    stream,
    media,
    numaNodes,
    canRelay = false,
  } = await opening.finally(() => signal.removeEventListener('abort', cancel))
  let refusal: ApiError | undefined
  readReply(stream).catch(error => {
    if (error instanceof ApiError) refusal = error
    ending.abort()
  })
  const connect: Destination['connect'] = (channel, how) =>
    bulk.openStream(targetId, pathOf(vmId, channel, how?.isRelayed), ending.signal)
  return {
    stream,
    connect,
    media,
    numaNodes,
    canRelay,
    ended: ending.signal,
    name: media?.name,
    /** Why the target host has ended it. */
    refusal: () => refusal,
    [Symbol.dispose]: () => ending.abort(),
  }
}
