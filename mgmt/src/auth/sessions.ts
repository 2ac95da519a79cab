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
/** Sessions on one host. The total leaves at least one to each of `MAX_USERS`. */
const LIMITS = { perUser: 200, total: 10_000 }

export const SESSION_COOKIE = '__Host-lqx'

const MAX_USER_AGENT = 256

/** Where a login comes from. */
export interface Client {
  address: string
  userAgent: string
  /** The address under which the browser knows this host. */
  origin: string
  /** The cookie of the session that the browser has so far. */
  sessionToken?: string | undefined
  /** Set on the customer port, where other users cannot log in. */
  admits?: ((username: string) => boolean) | undefined
}

/** What an identity provider has reported about a login. */
export interface ProviderLogin {
  /** When the provider wants the session to end, in Unix milliseconds. */
  endsAt: number | null
  hasSecondFactor: boolean
  hasWeakSignature: boolean
}

export interface LiveSession {
  username: string
  role: Role
  csrfToken: string
  createdAt: number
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
  ends_at: number | null
}

interface FullRow extends Row {
  token_hash: Buffer
  address: string | null
  user_agent: string | null
  /** Null unless an identity provider has reported the login. */
  second_factor: number | null
  weak_signature: number | null
}

const expiryOf = ({ created_at, ends_at }: Pick<Row, 'created_at' | 'ends_at'>): number =>
  Math.min(created_at + ABSOLUTE_MS, ends_at ?? Number.POSITIVE_INFINITY)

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
  isAdministrator: (username: string) => boolean = username => username === ADMINISTRATOR,
  limits = LIMITS,
) {
  const insert = db.prepare<FullRow>(
    `INSERT INTO session (token_hash, username, role, created_at, seen_at, password_set_at, address, user_agent, ends_at,
       second_factor, weak_signature)
     VALUES (@token_hash, @username, @role, @created_at, @seen_at, @password_set_at, @address, @user_agent, @ends_at,
       @second_factor, @weak_signature)`,
  )
  const select = db.prepare<[Buffer], Row>(
    'SELECT username, role, created_at, seen_at, password_set_at, ends_at FROM session WHERE token_hash = ?',
  )
  const selectAll = db.prepare<[], FullRow>('SELECT * FROM session')
  const seen = db.prepare<[number, Buffer]>('UPDATE session SET seen_at = ? WHERE token_hash = ?')
  const remove = db.prepare<[Buffer]>('DELETE FROM session WHERE token_hash = ?')
  const removeAll = db.prepare<[string]>('DELETE FROM session WHERE username = ?')
  const removeExpired = db.prepare<[number, number]>('DELETE FROM session WHERE seen_at < ? OR created_at < ?')
  const keepNewest = db.prepare<[string, number]>(
    `DELETE FROM session WHERE token_hash IN
       (SELECT token_hash FROM session WHERE username = ? ORDER BY seen_at DESC LIMIT -1 OFFSET ?)`,
  )
  const count = db.prepare<[], number>('SELECT count(*) FROM session').pluck()
  const shares = db.prepare<[], { username: string; sessions: number }>(
    'SELECT username, count(*) AS sessions FROM session GROUP BY username ORDER BY sessions DESC',
  )

  /** A user loses their own sessions first. On a full host the user with the most loses one, but no administrator. */
  const add = db.transaction((row: FullRow) => {
    removeExpired.run(row.created_at - IDLE_MS, row.created_at - ABSOLUTE_MS)
    keepNewest.run(row.username, limits.perUser - 1)
    if ((count.get() ?? 0) >= limits.total) {
      const largest = shares.all().find(({ username }) => username === row.username || !isAdministrator(username))
      if (largest !== undefined) keepNewest.run(largest.username, largest.sessions - 1)
    }
    insert.run(row)
  })

  const isLive = (row: Row, at: number): boolean => {
    if (row.seen_at < at - IDLE_MS || expiryOf(row) < at) return false
    const began = row.password_set_at
    return began === null ? row.username === ADMINISTRATOR : began === accessIdOf(row.username)
  }
  const liveRows = () => selectAll.all().filter(row => isLive(row, now()))
  const viewOf = (token: string, row: Row): LiveSession => ({
    username: row.username,
    role: row.role,
    csrfToken: csrfOf(token),
    createdAt: row.created_at,
    expiresAt: expiryOf(row),
  })

  return {
    /** Starts a session, and ends the one that the browser had. The token is only returned here, for the cookie. */
    create(
      username: string,
      role: Role,
      client?: Client,
      login?: ProviderLogin,
    ): { token: string; session: LiveSession } {
      const secret = randomSecret()
      const token = username === ADMINISTRATOR ? secret : `${OF_OTHERS}${secret}`
      const at = now()
      const row: FullRow = {
        token_hash: hashOf(token),
        username,
        role,
        created_at: at,
        seen_at: at,
        password_set_at: accessIdOf(username) ?? null,
        address: client?.address ?? null,
        user_agent: client?.userAgent.slice(0, MAX_USER_AGENT) ?? null,
        ends_at: login?.endsAt ?? null,
        second_factor: login ? Number(login.hasSecondFactor) : null,
        weak_signature: login ? Number(login.hasWeakSignature) : null,
      }
      if (client?.sessionToken !== undefined) remove.run(hashOf(client.sessionToken))
      add(row)
      return { token, session: viewOf(token, row) }
    },

    find(token: string): LiveSession | undefined {
      const hash = hashOf(token)
      const row = select.get(hash)
      const at = now()
      if (row === undefined || !isLive(row, at)) return undefined
      if (row.seen_at < at - SEEN_EVERY_MS) seen.run(at, hash)
      return viewOf(token, row)
    },

    list: () =>
      liveRows().map(row => ({
        id: idOf(row.token_hash),
        username: row.username,
        address: row.address,
        userAgent: row.user_agent,
        createdAt: new Date(row.created_at).toISOString(),
        lastSeenAt: new Date(row.seen_at).toISOString(),
      })),

    /** The open sessions that began at an identity provider. */
    providerLogins: () =>
      liveRows()
        .filter(row => row.second_factor !== null)
        .map(row => ({
          id: idOf(row.token_hash),
          username: row.username,
          hasSecondFactor: row.second_factor === 1,
          hasWeakSignature: row.weak_signature === 1,
        })),

    endById(id: string): void {
      for (const { token_hash } of selectAll.all()) if (idOf(token_hash) === id) remove.run(token_hash)
    },
    end: (token: string): void => void remove.run(hashOf(token)),
    endAllOf: (username: string): void => void removeAll.run(username),
  }
}

export type SessionStore = ReturnType<typeof sessionStore>
