import { createInterface } from 'node:readline'
import { text } from 'node:stream/consumers'
import type { Logger } from 'pino'
import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import { ApiEvent } from '../../core/events/event.schema.ts'
import { allCollections, collectionNamed } from '../../core/kinds/registry.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import { parseStored } from '../../core/lib/parse-stored.ts'
import { responseTimeout } from '../../core/lib/response-timeout.ts'
import { retry } from '../../core/lib/retry.ts'
import { taskCollection } from '../../core/tasks/task.kind.ts'
import type { Workers } from '../../core/workers/workers.ts'
import type { PeerClient } from './client.ts'

/** Lists that are kept in memory. */
const followedLists = () => allCollections().flatMap(({ name, isFollowed }) => (isFollowed ? name : []))
export const isFollowed = (kind: string): boolean => collectionNamed(kind)?.isFollowed === true

/** A resource in the format of its host, which may run a newer version. */
const Item = z.looseObject({ id: z.string() })
export type Item = z.infer<typeof Item>
/** A VM that has moved: its previous host still knows its record, but not whether it runs. */
const OnHost = z.object({ state: z.object({ hostId: z.string() }) })
const Page = z.object({ items: z.array(Item), nextPage: z.string().optional() })

/** An earlier version does not know every kind. */
const NO_PAGE = { items: [] }

const PAGE = 1_000
/** The newest tasks; only their own host lists older ones. */
const TASKS = 200
const RETRY_MS = 1_000
const SOON_MS = 50
/** The pause before a refused list is requested again doubles within these limits. */
const REFUSED = { everyMs: 250, maxEveryMs: 8_000 }
/** Members send data at least every three seconds. */
const SILENCE_MS = 10_000
/** The end of that time only counts while this process runs: the pause may have been its own. */
const CONFIRM_MS = 1_000
/** Changes of the load cause no events: it is read again on request, but at most this often. */
const REFRESH_MS = 4_000

/** Without the fields that a newer version has added. Undefined for other types of events. */
function parseEvent(data: unknown): ApiEvent | undefined {
  try {
    return parseStored(ApiEvent, data)
  } catch {
    return undefined
  }
}

export interface HostViews {
  /** Resolves when everything was read once. */
  readonly ready: Promise<void>
  isReady(): boolean
  of(kind: string): ReadonlyMap<string, Item>
  /**
   * While a list is known to be out of date: resolves when the changes that the host has reported so far are in it, or
   * reading them has failed.
   */
  catchingUp(kind: string): Promise<unknown> | undefined
  /** Reads the load again, unless it was read recently. Publishes the items that have come or gone without an event. */
  refresh(kind: string): void
  /** Asks for an item again, if it is in this copy. A host sends no events for what another one has taken over. */
  recheck(kind: string, id: string): void
  /** Reports that everything may have changed. */
  publishAll(): void
  /** The same, after a reader that could not wait received old data. */
  publishWhenReady(): void
}

/** Keeps the resources of one member in memory, and publishes its changes. Tries again until `signal` is aborted. */
export function followHost(
  hostId: string,
  options: {
    peers: Pick<PeerClient, 'request' | 'contacts'>
    publish: (event: ApiEvent) => void
    log: Pick<Logger, 'warn'>
    workers: Workers
  },
): HostViews {
  const { peers, publish, log, workers } = options
  const { signal } = workers
  const views = new Map<string, Map<string, Item>>(followedLists().map(kind => [kind, new Map()]))
  const of = (kind: string) => views.get(kind) ?? new Map<string, Item>()
  const refreshAt = new Map<string, number>()
  let isReady = false
  let isConnected = false
  let becomeReady = () => {}
  const ready = new Promise<void>(resolve => {
    becomeReady = resolve
  })

  /** By kind: the last reported change, until it was read. */
  const unread = new Map<string, Promise<unknown>>()
  /** From the end of a connection until the next one has read everything, or has failed. */
  let reconnecting: PromiseWithResolvers<void> | undefined

  /** One request after another, so that an older response never replaces a newer one. */
  const inTurn = inTurns()
  /** Undefined when it does not exist. */
  const get = async (path: string): Promise<unknown> => {
    const response = await peers.request(hostId, { path: `/api/v1/${path}`, signal })
    const body = await text(response)
    if (response.statusCode === 404) return undefined
    if (response.statusCode !== 200) throw new Error(`${path}: ${response.statusCode} ${body.slice(0, 200)}`)
    return JSON.parse(body)
  }

  const readList = async (kind: string) => {
    const started = performance.now()
    const found = new Map<string, Item>()
    let token: string | undefined
    do {
      const next = token === undefined ? '' : `&pageToken=${token}`
      const page = Page.parse(
        (await get(`${kind}?limit=${kind === taskCollection.name ? TASKS : PAGE}${next}`)) ?? NO_PAGE,
      )
      for (const item of page.items) found.set(item.id, item)
      token = kind === taskCollection.name ? undefined : page.nextPage
    } while (token !== undefined)
    views.set(kind, found)
    const now = performance.now()
    refreshAt.set(kind, now + Math.max(REFRESH_MS, 20 * (now - started)))
  }

  const keepTask = (task: Item) => {
    const tasks = of('tasks')
    tasks.set(task.id, task)
    // Ids sort by time, and a map keeps the order in which tasks were created.
    if (tasks.size > 2 * TASKS) for (const id of [...tasks.keys()].sort().slice(0, TASKS)) tasks.delete(id)
  }
  const readItem = async (kind: string, id: string) => {
    const item = await get(`${kind}/${id}`)
    const place = kind === 'vms' ? OnHost.safeParse(item).data?.state.hostId : undefined
    if (item === undefined || (place ?? hostId) !== hostId) of(kind).delete(id)
    else of(kind).set(id, Item.parse(item))
  }
  const note = async (event: ApiEvent) => {
    if (event.type === 'task') keepTask(event.task)
    else if (event.change === 'deleted') of(event.kind).delete(event.id)
    else if (isFollowed(event.kind)) await readItem(event.kind, event.id)
    publish(event)
  }

  /** Readers of the list wait for it. */
  const changeInTurn = (kind: string, change: () => Promise<void>): Promise<void> => {
    const changing = inTurn(change)
    const ended: Promise<unknown> = changing
      .catch(() => {})
      .then(() => unread.get(kind) === ended && unread.delete(kind))
    unread.set(kind, ended)
    return changing
  }
  const noteInTurn = (event: ApiEvent) =>
    changeInTurn(event.type === 'task' ? taskCollection.name : event.kind, () => note(event))

  /** Readers in the meantime have received old data, or that of the records. */
  let isLate = false
  const publishList = (kind: string, ids: Iterable<string> = of(kind).keys()) => {
    if (kind === taskCollection.name) return
    const at = new Date().toISOString()
    for (const id of ids) publish({ type: 'resource', seq: 0, at, kind, id, change: 'updated' })
  }
  const publishAll = () => {
    for (const kind of followedLists()) publishList(kind)
  }

  /** A host refuses some lists while its service starts, and sends no event when that is over. */
  const retryList = (kind: string, connection: AbortSignal) =>
    retry(() => inTurn(() => readList(kind)), { ...REFUSED, signal: connection }).then(
      () => publishList(kind),
      () => {},
    )
  /** A list that cannot be read must not affect the others. */
  const readLists = async (connection: AbortSignal) => {
    for (const kind of followedLists())
      await readList(kind).catch(error => {
        if (error instanceof ApiError) throw error
        log.warn({ err: error, host: hostId, kind }, 'a list of another host cannot be read')
        void retryList(kind, connection)
      })
  }

  const follow = async (connected: () => void) => {
    const silence = new AbortController()
    const connection = new AbortController()
    const attempt = reconnecting
    const response = await peers.request(hostId, {
      path: '/api/v1/events',
      signal: AbortSignal.any([signal, silence.signal]),
    })
    let cancel = () => {}
    try {
      if (response.statusCode !== 200) throw new Error(`its events cannot be read (${response.statusCode})`)
      isConnected = true
      connected()
      const heard = () => {
        cancel()
        const before = peers.contacts.of(hostId)
        const timer = setTimeout(() => {
          cancel = responseTimeout(CONFIRM_MS, () => {
            peers.contacts.lost(hostId, before)
            silence.abort()
          })
        }, SILENCE_MS - CONFIRM_MS).unref()
        cancel = () => clearTimeout(timer)
      }
      heard()
      // Events wait until it is complete.
      const reading = inTurn(async () => {
        await readLists(connection.signal)
        if (isLate) publishAll()
        isReady = true
        becomeReady()
        attempt?.resolve()
        if (reconnecting === attempt) reconnecting = undefined
      })
      reading.catch(() => silence.abort())
      for await (const line of createInterface({ input: response })) {
        heard()
        if (!line.startsWith('data: ')) continue
        const event = parseEvent(JSON.parse(line.slice(6)))
        if (event !== undefined) noteInTurn(event).catch(() => silence.abort())
      }
      await reading
    } finally {
      isLate = true
      connection.abort()
      cancel()
      response.destroy()
    }
  }

  workers.addStream(`events-of:${hostId}`, {
    title: 'Following the events of another host',
    // A broken connection indicates a change: it is opened again soon to find out which.
    retryMs: SOON_MS,
    maxRetryMs: RETRY_MS,
    alert: false,
    mayHang: true,
    async run({ connected }) {
      isConnected = false
      try {
        await follow(connected)
      } catch (error) {
        if (!isConnected) throw error
      } finally {
        reconnecting?.resolve()
        reconnecting = signal.aborted ? undefined : Promise.withResolvers()
      }
    },
  })
  signal.addEventListener('abort', () => reconnecting?.resolve())

  return {
    ready,
    isReady: () => isReady,
    of,
    catchingUp: kind => reconnecting?.promise ?? unread.get(kind),
    publishAll,
    publishWhenReady() {
      isLate = true
    },
    refresh(kind) {
      if (!isReady || performance.now() < (refreshAt.get(kind) ?? 0)) return
      refreshAt.set(kind, Number.POSITIVE_INFINITY)
      inTurn(async () => {
        const before = new Set(of(kind).keys())
        await readList(kind)
        publishList(kind, before.symmetricDifference(of(kind)))
      }).catch(() => refreshAt.set(kind, 0))
    },
    recheck(kind, id) {
      if (of(kind).has(id)) changeInTurn(kind, () => readItem(kind, id)).catch(() => refreshAt.set(kind, 0))
    },
  }
}
