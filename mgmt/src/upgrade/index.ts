import type { Logger } from 'pino'
import { z } from 'zod'
import type { MemberPort } from '../core/api/peers.ts'
import { openSingleton } from '../core/kinds/record-store.ts'
import { FIRST_LEVEL, FLOOR_LEVEL, remedyFor } from '../core/level/level.rules.ts'
import { retry } from '../core/lib/retry.ts'
import type { Store } from '../core/store/store.ts'
import { askPeer } from '../core/tasks/run-on-peer.ts'
import { retentionRecord } from '../timeline/retention.kind.ts'
import { copyDatabases, deleteCopy } from './databases.ts'
import type { EarlyContact, FloorLevels } from './upgrade.port.ts'

/** systemd then starts the service again, until the health check boots the previous version. */
const WAIT_MS = 30_000
const POLL_MS = 500
const RESPONSE_MS = 15_000
/** Level 1 keeps audit records of any age, and this is the longest retention. */
const KEPT_DAYS = 3650

/** Versions of level 1 report no level. */
const Versions = z.object({
  level: z.object({ supported: z.number(), confirmed: z.number(), obstacle: z.string().optional() }).optional(),
})

export interface FloorOptions {
  hostId: string
  stateDir: string
  store: Store
  levels: FloorLevels
  log: Pick<Logger, 'info' | 'warn'>
  /** Undefined on a standalone host. */
  contact: (() => Promise<EarlyContact>) | undefined
  waitMs?: number
}

const ask = (peers: MemberPort, hostId: string, method: string, path = '') =>
  askPeer(peers, hostId, {
    method,
    path: `/api/v1/hosts/${hostId}/update${path}`,
    signal: AbortSignal.timeout(RESPONSE_MS),
  })

/** The other members that can still roll back below the floor. Throws unless each of them can confirm now. */
async function unconfirmedMembers({ hostId: self, levels }: FloorOptions, cluster: EarlyContact): Promise<string[]> {
  const writable = cluster.writable()
  if (writable !== true) throw new Error(writable)
  const obstacles = levels.obstacles(FLOOR_LEVEL).filter(({ hostId }) => hostId !== self)
  const lasting = obstacles.filter(({ needs }) => needs !== 'confirmation')
  if (lasting.length > 0) throw new Error(remedyFor(lasting))
  const unconfirmed: string[] = []
  for (const { hostId, name } of obstacles) {
    const { level } = Versions.parse(await ask(cluster.peers, hostId, 'GET'))
    // Its record may be from before a rollback.
    if (level === undefined || level.supported < FLOOR_LEVEL) throw new Error(`Update ${name} first.`)
    // A host of this version would confirm a higher level, and give up its rollback.
    if (level.confirmed >= FLOOR_LEVEL) continue
    if (level.obstacle !== undefined) throw new Error(`${name}: ${level.obstacle}`)
    unconfirmed.push(hostId)
  }
  return unconfirmed
}

/** Nothing is written before all checks have passed, and each step can be repeated. */
async function raise(options: FloorOptions, cluster: EarlyContact | undefined): Promise<void> {
  const { stateDir, store, levels } = options
  if (levels.current() >= FLOOR_LEVEL) return
  const unconfirmed = cluster?.isMember() ? await unconfirmedMembers(options, cluster) : []
  if (!cluster?.isMember() && levels.confirmed.get() < FLOOR_LEVEL) await copyDatabases(stateDir)
  // Before any confirmation, which can be the one that raises the level.
  if (levels.current() === FIRST_LEVEL) await openSingleton(store, retentionRecord).put({ days: KEPT_DAYS }, 0)
  if (cluster) for (const hostId of unconfirmed) await ask(cluster.peers, hostId, 'POST', '/actions/confirm')
  await levels.confirmed.raise(FLOOR_LEVEL)
  await levels.reconcile()
  if (levels.current() < FLOOR_LEVEL) throw new Error('The other hosts have not published their confirmation.')
}

/**
 * Raises the feature level to `FLOOR_LEVEL`, before any feature is created (ADR 215). Throws when it cannot, which
 * keeps the service from starting.
 */
export async function reachFloor(options: FloorOptions): Promise<void> {
  const { stateDir, levels, log, contact, waitMs = WAIT_MS } = options
  const isConfirmed = () => levels.confirmed.get() > FLOOR_LEVEL
  // The copy can hold unencrypted secrets.
  const tidy = async () => {
    if (isConfirmed()) await deleteCopy(stateDir).catch(err => log.warn({ err }, 'the copy of the databases is left'))
  }
  levels.onChange(tidy)
  await tidy()
  const from = levels.current()
  // A confirmed host has passed the floor, even if its copy of the cluster was lost and shows no level.
  if (from >= FLOOR_LEVEL || isConfirmed()) return
  const cluster = await contact?.()
  try {
    await retry(() => raise(options, cluster), { everyMs: POLL_MS, forMs: cluster ? waitMs : 0 })
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : cause
    throw new Error(`This version needs feature level ${FLOOR_LEVEL}, and the level is ${from}. ${reason}`, { cause })
  } finally {
    await cluster?.close()
  }
  log.info({ from, featureLevel: FLOOR_LEVEL }, 'the data of an earlier version was converted')
}
