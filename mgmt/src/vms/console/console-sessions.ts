import { type Duplex, duplexPair } from 'node:stream'
import { ApiError } from '../../core/api/errors.ts'
import { type Consumer, ShareError, SYSTEM } from '../../core/shares/share.rules.ts'
import { createShares } from '../../core/shares/shares.ts'
import type { VmDriver } from '../vm.driver.ts'
import { REPLAY_BYTES } from './replay.ts'

/** A client with this much unread data is disconnected, so that it neither blocks the others nor fills the memory. */
const MAX_UNREAD_BYTES = 1024 * 1024
/** The open consoles of all VMs. */
export const CONSOLES = { total: 320, reserve: 64, perProject: 64, perUser: 32 }

/** Consoles for several clients: each has its own screen connection, and all share the serial port of a VM. */
export interface ConsoleSessions {
  open(id: string, which: 'vnc' | 'serial', signal: AbortSignal, consumer?: Consumer): Promise<Duplex>
  close(): void
}

/** A serial port with its clients. */
interface Shared {
  port: Duplex
  clients: Set<Duplex>
  /** The newest output, for clients that connect later. */
  recent: Buffer
}

export function createConsoleSessions(driver: Pick<VmDriver, 'openConsole'>, limits = CONSOLES): ConsoleSessions {
  const ports = new Map<string, Promise<Shared>>()
  const open = new Map<string, Shared>()
  const closing = new AbortController()
  const shares = createShares(limits)

  const openPort = async (id: string): Promise<Shared> => {
    const port = await driver.openConsole(id, 'serial', closing.signal)
    const shared: Shared = { port, clients: new Set(), recent: Buffer.alloc(0) }
    open.set(id, shared)
    port.on('data', (bytes: Buffer) => {
      shared.recent = Buffer.concat([shared.recent, bytes]).subarray(-REPLAY_BYTES)
      for (const client of shared.clients) {
        if (client.writableLength > MAX_UNREAD_BYTES) client.destroy()
        else client.write(bytes)
      }
    })
    port.on('error', () => {})
    port.once('close', () => {
      release(id, shared)
      for (const client of shared.clients) client.end()
    })
    port.once('end', () => port.destroy())
    return shared
  }

  /** Removes a port at once, so that no client joins while it is closing. */
  const release = (id: string, shared: Shared) => {
    if (open.get(id) === shared) {
      open.delete(id)
      ports.delete(id)
    }
    shared.port.destroy()
  }

  const sharedPort = (id: string): Promise<Shared> => {
    const existing = ports.get(id)
    if (existing !== undefined) return existing
    const opening = openPort(id)
    ports.set(id, opening)
    opening.catch(() => ports.delete(id))
    return opening
  }

  const joinSerial = async (id: string, signal: AbortSignal): Promise<Duplex> => {
    let shared = await sharedPort(id)
    // The port may have closed while this client was waiting for it. Retried once, because its event arrives only after
    // pending promises.
    if (shared.port.destroyed) {
      release(id, shared)
      shared = await sharedPort(id)
    }
    if (shared.port.destroyed) {
      release(id, shared)
      throw new ApiError('unavailable', 'The VM closed its console. Try again in a moment.')
    }
    const [theirs, ours] = duplexPair()
    if (shared.recent.length > 0) ours.write(shared.recent)
    shared.clients.add(ours)
    ours.on('data', (bytes: Buffer) => {
      if (shared.port.write(bytes)) return
      ours.pause()
      shared.port.once('drain', () => ours.resume())
    })
    const leave = () => {
      ours.destroy()
      theirs.destroy()
      shared.clients.delete(ours)
      // The port is released with its last client.
      if (shared.clients.size === 0) release(id, shared)
    }
    for (const end of [ours, theirs]) end.on('error', () => {}).once('close', leave)
    if (signal.aborted) leave()
    else signal.addEventListener('abort', leave, { once: true })
    return theirs
  }

  return {
    async open(id, which, signal, consumer = SYSTEM) {
      const leave = shares.take(consumer)
      if (leave === undefined)
        throw new ShareError('consoles', 'unavailable', 'Too many consoles are open. Close some first.')
      const either = AbortSignal.any([signal, closing.signal])
      try {
        const stream = await (which === 'vnc' ? driver.openConsole(id, 'vnc', either) : joinSerial(id, either))
        if (stream.closed) leave()
        else stream.once('close', leave)
        return stream
      } catch (error) {
        leave()
        throw error
      }
    },
    close: () => closing.abort(),
  }
}
