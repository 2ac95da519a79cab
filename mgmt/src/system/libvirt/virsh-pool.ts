import { VirshError } from './virsh-error.ts'
import { type VirshCommand, VirshSession } from './virsh-session.ts'

/** Idle time after which an additional session is closed. */
const SPARE_IDLE_MS = 30_000
/** A command that takes longer is waiting for its domain. */
const STALLED_MS = 2_000

interface Waiting {
  command: VirshCommand
  timeoutMs: number
  resolve(stdout: string): void
  reject(error: unknown): void
}

export interface PoolSize {
  /** Maximum number of sessions; further commands wait. */
  max: number
  /** Number of sessions that stay open. */
  min: number
  /** Up to this many sessions with a stalled command do not count towards `max`. */
  maxStalled?: number
}

/**
 * Runs commands on persistent sessions: usually one, more while commands overlap. A session that ended (a restart of
 * libvirtd, a command without response) is replaced for the next command.
 */
export class VirshPool {
  readonly #uri: string
  readonly #size: PoolSize
  #sessions: VirshSession[] = []
  readonly #queue: Waiting[] = []
  readonly #spareTimers = new Map<VirshSession, NodeJS.Timeout>()
  readonly #stalled = new Set<VirshSession>()
  #closed = false

  constructor(uri: string, size: PoolSize = { max: 4, min: 1 }) {
    this.#uri = uri
    this.#size = size
  }

  /** Runs a command as soon as a session is free. Rejects with `VirshError`. */
  run(command: VirshCommand, timeoutMs: number): Promise<string> {
    if (this.#closed) return Promise.reject(new VirshError(command.name, 'the service is stopping', true))
    const { promise, resolve, reject } = Promise.withResolvers<string>()
    this.#queue.push({ command, timeoutMs, resolve, reject })
    this.#next()
    return promise
  }

  close(): void {
    this.#closed = true
    for (const waiting of this.#queue.splice(0)) {
      waiting.reject(new VirshError(waiting.command.name, 'the service is stopping', true))
    }
    for (const timer of this.#spareTimers.values()) clearTimeout(timer)
    for (const session of this.#sessions) session.end()
  }

  #next(): void {
    const session = this.#sessions.find(each => each.idle) ?? this.#open()
    if (session === undefined) return
    const waiting = this.#queue.shift()
    if (waiting === undefined) return
    clearTimeout(this.#spareTimers.get(session))
    this.#spareTimers.delete(session)
    const stall = setTimeout(() => {
      this.#stalled.add(session)
      if (this.#queue.length > 0) this.#next()
    }, STALLED_MS)
    session
      .run(waiting.command, waiting.timeoutMs)
      .then(waiting.resolve, waiting.reject)
      .finally(() => {
        clearTimeout(stall)
        this.#stalled.delete(session)
        if (this.#queue.length > 0) this.#next()
        else this.#rest(session)
      })
  }

  #open(): VirshSession | undefined {
    const { max, maxStalled = 0 } = this.#size
    if (this.#closed || this.#sessions.length >= max + Math.min(this.#stalled.size, maxStalled)) return undefined
    const session: VirshSession = new VirshSession(this.#uri, () => {
      this.#sessions = this.#sessions.filter(each => each !== session)
      clearTimeout(this.#spareTimers.get(session))
      this.#spareTimers.delete(session)
      if (this.#queue.length > 0) this.#next()
    })
    this.#sessions.push(session)
    return session
  }

  /** The first sessions stay open; others close when they are idle. */
  #rest(session: VirshSession): void {
    if (this.#sessions.indexOf(session) < this.#size.min || !session.idle || this.#closed) return
    this.#spareTimers.set(session, setTimeout(() => session.end(), SPARE_IDLE_MS).unref())
  }
}
