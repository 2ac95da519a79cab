import type { Workers } from '../../core/workers/workers.ts'
import type { ForwardConnection, ForwardDriver } from './forward.driver.ts'
import type { ForwardConfig, ForwardState } from './forward.schema.ts'
import type { LogDriver } from './log.driver.ts'
import { syslogFrame } from './syslog.rules.ts'

export interface ForwarderOptions {
  workers: Workers
  hostId: string
  hostName: () => string
  config: ForwardConfig
  logs: LogDriver
  driver: ForwardDriver
  onChange: () => void
  firstPauseMs?: number
  longestPauseMs?: number
  /** How often the cursor is saved while entries arrive. */
  keepMs?: number
  /** How long the receiver may take to acknowledge the data. */
  confirmMs?: number
}

/** The same when the service stops, which waits for it. */
const LAST_CONFIRM_MS = 2_000

const message = (error: unknown): string => (error instanceof Error ? error.message : String(error))
const now = (): string => new Date().toISOString()

/**
 * Sends the journal of one host until it is closed. The next entry is only read when the previous one was handed over,
 * so the journal is the buffer. After an interruption it continues at the last saved cursor: entries may be sent twice
 * but are not lost. A cursor is only saved when the receiver has acknowledged the entry, because the kernel accepts
 * data for a receiver that has disappeared for up to 15 minutes.
 */
export function startForwarder(options: ForwarderOptions) {
  const { hostId, hostName, config, logs, driver, onChange } = options
  const { firstPauseMs = 1_000, longestPauseMs = 60_000, keepMs = 30_000, confirmMs = 60_000 } = options
  const workers = options.workers.group()
  let state: Omit<ForwardState, 'behindSeconds'> = {
    status: 'connecting',
    since: now(),
    sent: 0,
    lastSentAt: null,
    lastError: null,
  }
  let lastSent: string | undefined
  let kept: string | undefined
  let keptAt = 0

  const set = (change: Partial<typeof state>) => {
    const isNew = change.status !== undefined && change.status !== state.status
    state = { ...state, ...change, ...(isNew ? { since: now() } : {}) }
    if (isNew) onChange()
  }
  const keep = async (cursor: string) => {
    await driver.writeCursor(hostId, cursor)
    kept = cursor
    keptAt = Date.now()
  }
  /** Without a saved cursor, only new entries are sent. */
  const begin = async () => {
    kept = await driver.readCursor(hostId)
    if (kept !== undefined) return
    const { entries } = await logs.search(hostId, { limit: 1 }, workers.signal)
    if (entries[0] !== undefined) await keep(entries[0].cursor)
  }

  const pump = async (connection: ForwardConnection, onConfirmed: () => void) => {
    const signal = AbortSignal.any([workers.signal, connection.lost])
    let cursor = kept
    try {
      for await (const entry of logs.follow(hostId, { priority: config.priority }, kept, signal)) {
        if (signal.aborted) break
        await connection.send(syslogFrame(entry, hostName(), config.protocol))
        cursor = entry.cursor
        lastSent = entry.at
        state = { ...state, sent: state.sent + 1, lastSentAt: now() }
        if (Date.now() - keptAt < keepMs) continue
        const idle = AbortSignal.any([signal, AbortSignal.timeout(confirmMs)])
        if (await connection.confirmed(idle)) await keep(cursor).then(onConfirmed)
        else if (!signal.aborted) throw new Error(`The server did not acknowledge anything for ${confirmMs / 1000} s.`)
      }
      if (!workers.signal.aborted) {
        throw connection.lost.aborted ? connection.lost.reason : new Error('The journal can no longer be read.')
      }
    } finally {
      if (workers.signal.aborted && cursor !== undefined && cursor !== kept) {
        if (await connection.confirmed(AbortSignal.timeout(LAST_CONFIRM_MS))) await keep(cursor)
      }
      connection.close()
    }
  }

  workers.addStream('log-forwarding', {
    title: 'Forwarding the journal',
    retryMs: firstPauseMs,
    maxRetryMs: longestPauseMs,
    async run({ signal, connected }) {
      try {
        if (kept === undefined) await begin()
        const connection = await driver.connect(config, signal)
        const established = () => {
          if (state.status !== 'connected') connected()
          set({ status: 'connected' })
        }
        // Connecting proves nothing with UDP, so a failure lasts until the first entry has been confirmed.
        if (config.protocol === 'udp' && state.status === 'waiting') keptAt = 0
        else established()
        await pump(connection, established)
      } catch (error) {
        if (!signal.aborted) set({ status: 'waiting', lastError: { at: now(), message: message(error) } })
        throw error
      }
    },
  })

  return {
    async state(): Promise<ForwardState> {
      const { entries } = await logs
        .search(hostId, { limit: 1, priority: config.priority }, workers.signal)
        .catch(() => ({ entries: [] }))
      const newest = entries[0]?.at
      const since = lastSent ?? state.since
      const behind = newest === undefined ? null : Math.max(0, (Date.parse(newest) - Date.parse(since)) / 1000)
      return { ...state, behindSeconds: behind === null ? null : Math.round(behind) }
    },
    close: workers.close,
  }
}

export type Forwarder = ReturnType<typeof startForwarder>
