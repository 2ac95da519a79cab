import { isDeepStrictEqual } from 'node:util'
import type { Logger } from 'pino'
import { ApiError } from '../../core/api/errors.ts'
import { FIRST_LEVEL, FLOOR_LEVEL, SUPPORTED_LEVEL } from '../../core/level/level.rules.ts'
import type { LevelObstacle } from '../../core/level/level.schema.ts'
import { type ConfirmedLevel, type Level, levelOf } from '../../core/level/level.ts'
import { inTurns } from '../../core/lib/in-turn.ts'
import type { Store } from '../../core/store/store.ts'
import type { ClusterLevel } from '../cluster.schema.ts'
import type { LocalMember } from '../membership/local-member.ts'
import { type Member, memberStore } from '../membership/member.store.ts'
import { followMembers } from '../membership/members.ts'
import { type HostLevels, noticeOfOutdated, obstaclesTo, reachableLevel, stillJoining } from './level.rules.ts'
import { confirmedStore, initialiseIfNew, type LevelRecord, levelStore, NO_RECORD } from './level.store.ts'

/** Retries when other hosts change the record at the same moment. */
const ATTEMPTS = 5

/**
 * The feature level, and this host's part in raising it. Each host first confirms its update in its own store, then
 * publishes that in its member record; the level rises when all have. So it never rises past a host that can roll back.
 */
export interface Levels extends Level {
  readonly confirmed: ConfirmedLevel
  /** The hosts that keep the level below `level`, including this one. */
  obstacles(level: number): LevelObstacle[]
  /** The highest level that a write has required. Writes of the floor's level are not tracked, and always count. */
  used(): number
  view(): ClusterLevel
  /** Names the hosts that run a version below the level. */
  notice(): string | undefined
  /** Publishes this host's confirmation, and raises the level if it can. */
  reconcile(): Promise<void>
  /** Whether `reconcile` has nothing to do. */
  isUpToDate(): boolean
  /** Calls `listener` when the level or this host's confirmation may have changed. */
  onChange(listener: () => void): void
  /**
   * Keeps the level from rising until a host has joined, or for `forMs`. Throws `illegal_state` when the level is no
   * longer `expected`, which the host was checked against.
   */
  holdFor(host: { id: string; name: string }, expected: number, forMs: number): Promise<void>
  /** Runs `join` with the level limited to that of the cluster, which receives the writes that are made meanwhile. */
  limitedTo<T>(level: number, join: () => Promise<T>): Promise<T>
}

export interface LevelOptions {
  store: Store
  hostStore: Store
  hostId: string
  local: Pick<LocalMember, 'writable'> & { readonly current: unknown }
  hostName(): string
  /** The level may have changed. */
  onChange(): void
  log: Pick<Logger, 'info' | 'warn' | 'error'>
  signal: AbortSignal
}

/** Has to be called before anything else writes to the store. */
export async function openLevels(options: LevelOptions): Promise<Levels> {
  const { store, hostStore, hostId, local, log, signal } = options
  if (local.current === undefined) await initialiseIfNew(hostStore)
  const [records, confirmation] = [levelStore(store), confirmedStore(hostStore)]
  let confirmed = (await confirmation.get())?.value.level ?? FIRST_LEVEL
  let known = { record: NO_RECORD, revision: 0 }
  let used = FLOOR_LEVEL
  let limit = Number.POSITIVE_INFINITY
  const listeners: (() => void)[] = []
  const notify = () => {
    for (const listener of listeners) listener()
  }

  const keep = (found: { value: LevelRecord; revision: number } | undefined) => {
    const before = known.record.level
    known = { record: found?.value ?? NO_RECORD, revision: found?.revision ?? 0 }
    used = Math.max(used, known.record.used)
    if (known.record.level !== before) notify()
  }
  const read = async () => {
    keep(await records.get())
    return known
  }
  const write = async (value: LevelRecord, revision: number) => (await records.put(value, revision)) !== undefined
  await records.follow(keep, { signal, log })
  const members = await followMembers(store, { signal, log })
  listeners.push(options.onChange)

  const current = () => Math.min(known.record.level, limit)
  const lowest = () => Math.max(confirmed, Math.min(known.record.level, SUPPORTED_LEVEL))
  /** This host knows itself better than its record does. */
  const hostsOf = (all: readonly Member[]): HostLevels[] => [
    ...all.filter(({ id }) => id !== hostId),
    { id: hostId, name: options.hostName(), level: SUPPORTED_LEVEL, confirmedLevel: lowest() },
  ]
  const obstacles = (level: number) => {
    const hosts = hostsOf(members.all())
    return obstaclesTo(level, hosts, stillJoining(known.record.admitted, hosts, Date.now()))
  }
  const confirm = async (level: number) => {
    await confirmation.put({ format: 1, level })
    confirmed = level
    notify()
  }

  const publish = async () => {
    const found = await memberStore(store).get(hostId)
    if (found === undefined || found.member.state === 'joining') return
    const { id: _, ...record } = found.member
    if ((record.confirmedLevel ?? FIRST_LEVEL) !== confirmed)
      await memberStore(store).put(hostId, { ...record, confirmedLevel: confirmed }, found.revision)
  }
  const raise = async () => {
    const { record, revision } = await read()
    // After the record, which every admission changes: the write below fails if a host is missing here.
    const all = await memberStore(store).list()
    // An incomplete copy lacks other members too.
    if (local.current !== undefined && !all.some(({ id }) => id === hostId)) return
    const hosts = hostsOf(all)
    const admitted = stillJoining(record.admitted, hosts, Date.now())
    const level = reachableLevel(record.level, hosts, admitted)
    const next = { ...record, level, used: Math.min(used, level), admitted }
    if (isDeepStrictEqual(next, record) || !(await write(next, revision))) return
    await read()
    if (level > record.level) log.info({ featureLevel: level }, 'the feature level has risen')
  }
  const isUpToDate = () =>
    known.record.level >= SUPPORTED_LEVEL &&
    known.record.used === used &&
    confirmed === lowest() &&
    (members.get(hostId)?.confirmedLevel ?? (local.current === undefined ? confirmed : undefined)) === confirmed
  const inTurn = inTurns()
  const reconcile = () =>
    inTurn(async () => {
      if (signal.aborted || isUpToDate()) return
      // The host's own store may have been lost.
      if (confirmed < lowest()) await confirm(lowest())
      if (local.writable() !== true) return
      await publish()
      await raise()
    })

  const { check } = levelOf(current, level => (level > limit ? [] : obstacles(level)))
  return {
    current,
    check,
    require(level, what) {
      check(level, what)
      if (level <= used) return
      used = level
      // Started before the write that it announces. If it fails, `reconcile` repeats it.
      write({ ...known.record, used }, known.revision).then(isDone => isDone || notify(), notify)
    },
    confirmed: {
      get: lowest,
      async raise(level = SUPPORTED_LEVEL) {
        if (confirmed < level) await confirm(level)
        // The confirmation is stored, and a worker repeats the rest.
        await reconcile().catch(() => {})
      },
    },
    obstacles,
    used: () => used,
    view() {
      const supported = Math.max(...hostsOf(members.all()).map(({ level }) => level))
      return { current: current(), supported, obstacles: supported > current() ? obstacles(supported) : [] }
    },
    notice: () => noticeOfOutdated(current(), hostsOf(members.all())),
    reconcile,
    isUpToDate,
    onChange: listener => void listeners.push(listener),
    async holdFor({ id, name }, expected, forMs) {
      for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
        const { record, revision } = await read()
        if (record.level !== expected)
          throw new ApiError('illegal_state', `The cluster has just reached feature level ${record.level}. Try again.`)
        // The level cannot rise before this host was updated, which takes longer than a join.
        if (record.level >= SUPPORTED_LEVEL) return
        const until = new Date(Date.now() + forMs).toISOString()
        const admitted = [...record.admitted.filter(each => each.id !== id), { id, name, until }]
        if (await write({ ...record, admitted }, revision)) return
      }
      throw new ApiError('unavailable', 'The cluster is changing too fast. Try again.')
    },
    async limitedTo(level, join) {
      limit = level
      try {
        const result = await join()
        await read()
        return result
      } finally {
        limit = Number.POSITIVE_INFINITY
        notify()
      }
    },
  }
}
