import { createHash, createHmac } from 'node:crypto'
import type { Role } from '../core/api/permissions.ts'
import { hashSecret, randomSecret } from '../core/lib/secrets.ts'
import type { SqlDatabase } from '../core/store/database.ts'
import { ADMINISTRATOR } from './user.rules.ts'

/** Idle timeout and maximum lifetime of a session, in milliseconds. */
const IDLE_MS = 12 * 3_600_000
const ABSOLUTE_MS = 7 * 24 * 3_600_000
/** Precision of "last seen": writing on every request would be too expensive. */
const SEEN_EVERY_MS = 60_000
/** Concurrent sessions; the oldest one ends when a new one exceeds this. */
export const MAX_SESSIONS = 500

export const SESSION_COOKIE = '__Host-lqx'

const MAX_USER_AGENT = 256

/** Where a login comes from. */
export interface Client {
  address: string
  userAgent: string
  /** The address under which the browser knows this host. */
  origin: string
}

export interface LiveSession {
  username: string
  role: Role
  csrfToken: string
  /** Unix milliseconds of the latest possible end. */
  expiresAt: number
}

interface Row {
  username: string
  role: Role
  created_at: number
  seen_at: number
  /** Null in sessions that an earlier version began. */
  password_set_at: string | null
}

interface FullRow extends Row {
  token_hash: Buffer
  address: string | null
  user_agent: string | null
}

/** Prefix of the cookies of all users except `admin`. */
const OF_OTHERS = 'u.'
/**
 * Earlier versions look for the plain hash of a cookie. The keys of other users are longer, so that no cookie, not even
 * an edited one, leads these versions to the session of a user whom they do not know.
 */
const hashOf = (token: string): Buffer =>
  token.startsWith(OF_OTHERS) ? Buffer.concat([Buffer.from(OF_OTHERS), hashSecret(token)]) : hashSecret(token)

/** Names a session in lists, without revealing anything about its cookie. */
const idOf = (tokenHash: Buffer): string => createHash('sha256').update(tokenHash).digest('hex').slice(0, 32)
export const sessionIdOf = (token: string): string => idOf(hashOf(token))

/** Derived from the session token, so that it needs no storage. */
const csrfOf = (token: string): string => createHmac('sha256', token).update('csrf').digest('base64url')

/**
 * Browser sessions. Only a hash of the cookie is stored, so the database does not reveal valid cookies. A session ends
 * when its user's access changes, on whichever host; for `admin`, when the password changes.
 */
export function sessionStore(
  db: SqlDatabase,
  now: () => number = Date.now,
  accessIdOf: (username: string) => string | undefined = () => undefined,
) {
  const insert = db.prepare<[Buffer, string, Role, number, number, ...(string | null)[]]>(
    'INSERT INTO session (token_hash, username, role, created_at, seen_at, password_set_at, address, user_agent) VALUES (?, ?, ?, ?, ?, ?, ?, ?)',
  )
  const select = db.prepare<[Buffer], Row>(
    'SELECT username, role, created_at, seen_at, password_set_at FROM session WHERE token_hash = ?',
  )
  const selectAll = db.prepare<[], FullRow>('SELECT * FROM session')
  const seen = db.prepare<[number, Buffer]>('UPDATE session SET seen_at = ? WHERE token_hash = ?')
  const remove = db.prepare<[Buffer]>('DELETE FROM session WHERE token_hash = ?')
  const removeAll = db.prepare<[string]>('DELETE FROM session WHERE username = ?')
  const removeExpired = db.prepare<[number, number]>('DELETE FROM session WHERE seen_at < ? OR created_at < ?')
  const removeOldest = db.prepare<[number]>(
    'DELETE FROM session WHERE token_hash IN (SELECT token_hash FROM session ORDER BY seen_at DESC LIMIT -1 OFFSET ?)',
  )

  const isLive = (row: Row, at: number): boolean => {
    if (row.seen_at < at - IDLE_MS || row.created_at < at - ABSOLUTE_MS) return false
    const began = row.password_set_at
    return began === null ? row.username === ADMINISTRATOR : began === accessIdOf(row.username)
  }

  return {
    /** Starts a session. The token is only returned here, for the cookie. */
    create(username: string, role: Role, client?: Client): { token: string; session: LiveSession } {
      const secret = randomSecret()
      const token = username === ADMINISTRATOR ? secret : `${OF_OTHERS}${secret}`
      const at = now()
      removeExpired.run(at - IDLE_MS, at - ABSOLUTE_MS)
      const from = [client?.address.replace(/^::ffff:/, '') ?? null, client?.userAgent.slice(0, MAX_USER_AGENT) ?? null]
      insert.run(hashOf(token), username, role, at, at, accessIdOf(username) ?? null, ...from)
      removeOldest.run(MAX_SESSIONS)
      return { token, session: { username, role, csrfToken: csrfOf(token), expiresAt: at + ABSOLUTE_MS } }
    },

    find(token: string): LiveSession | undefined {
      const hash = hashOf(token)
      const row = select.get(hash)
      const at = now()
      if (row === undefined || !isLive(row, at)) return undefined
      if (row.seen_at < at - SEEN_EVERY_MS) seen.run(at, hash)
      const { username, role, created_at } = row
      return { username, role, csrfToken: csrfOf(token), expiresAt: created_at + ABSOLUTE_MS }
    },

    list: () =>
      selectAll
        .all()
        .filter(row => isLive(row, now()))
        .map(row => ({
          id: idOf(row.token_hash),
          username: row.username,
          address: row.address,
          userAgent: row.user_agent,
          createdAt: new Date(row.created_at).toISOString(),
          lastSeenAt: new Date(row.seen_at).toISOString(),
        })),

    endById(id: string): void {
      for (const { token_hash } of selectAll.all()) if (idOf(token_hash) === id) remove.run(token_hash)
    },
    end: (token: string): void => void remove.run(hashOf(token)),
    endAllOf: (username: string): void => void removeAll.run(username),
  }
}

export type SessionStore = ReturnType<typeof sessionStore>
