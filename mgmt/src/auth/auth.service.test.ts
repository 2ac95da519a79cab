import { pino } from 'pino'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { createEventHub } from '../core/events/index.ts'
import { SUPPORTED_LEVEL } from '../core/level/level.rules.ts'
import { levelOf } from '../core/level/level.ts'
import { newId } from '../core/lib/id.ts'
import { hashSecret } from '../core/lib/secrets.ts'
import { parsers } from '../core/parsers/index.ts'
import type { SqlDatabase } from '../core/store/database.ts'
import { openHostDatabase } from '../core/store/host-database.ts'
import { openSqliteStore } from '../core/store/sqlite.ts'
import type { Store } from '../core/store/store.ts'
import { NO_PROXY } from '../core/web/proxy.port.ts'
import { createWorkers } from '../core/workers/runner.ts'
import { recordKey } from '../testing/keys.ts'
import { cookieOf } from './authenticate.ts'
import { openAuth } from './index.ts'
import { SESSION_COOKIE } from './sessions.ts'
import { createThrottle } from './throttle.ts'
import { hashOfToken } from './tokens.ts'
import { ADMINISTRATOR } from './user.rules.ts'

const OLD = 'the password until now'
const NEW = 'the password from now on'
const CLIENT = { address: '192.0.2.1', userAgent: '', origin: 'https://alpha' }
const log = pino({ level: 'silent' })
let store: Store
let hostDb: SqlDatabase

beforeEach(() => {
  store = openSqliteStore(':memory:')
  hostDb = openHostDatabase(':memory:')
})
afterEach(async () => {
  await store.close()
  hostDb.close()
})

/** The parts of a host that control access. */
const host = (db: SqlDatabase, signal: AbortSignal) =>
  openAuth({
    core: {
      store,
      level: levelOf(
        () => SUPPORTED_LEVEL,
        () => [],
      ),
      log,
      hostId: newId(),
      events: createEventHub(),
      parsers,
      workers: createWorkers(createEventHub(), log),
    },
    hostDb: db,
    throttle: createThrottle(),
    signal,
    version: '1.0.0',
    hostName: () => 'alpha',
    setHostName: async () => {},
    proxies: NO_PROXY,
    isSelfSigned: () => true,
    setupCode: () => undefined,
    revokeGrants: async () => {},
    permissionsOf: () => ({ permissions: [], scopedPermissions: [] }),
    setupDone: async () => {},
  })
const cookieIn = (login: { cookie: string }) => cookieOf(login.cookie, SESSION_COOKIE)

it('ends sessions and tokens on all hosts at once', async () => {
  const ended = new AbortController()
  const otherDb = openHostDatabase(':memory:')
  const a = await host(hostDb, ended.signal)
  await a.accounts.create(OLD)
  const b = await host(otherDb, ended.signal)
  const credentials = { username: ADMINISTRATOR, password: OLD }
  const there = cookieIn(await b.auth.login(credentials, CLIENT))
  expect(b.auth.session(there).username).toBe(ADMINISTRATOR)

  const here = cookieIn(await a.auth.changePassword(ADMINISTRATOR, { currentPassword: OLD, newPassword: NEW }, CLIENT))
  await expect.poll(() => b.accounts.passwordSetAt()).toBe(a.accounts.passwordSetAt())
  expect(() => b.auth.session(there)).toThrow(expect.objectContaining({ code: 'unauthenticated' }))
  expect(a.auth.session(here).username).toBe(ADMINISTRATOR)
  await expect(b.auth.login(credentials, CLIENT)).rejects.toMatchObject({ code: 'unauthenticated' })
  // Also on a host that was off while the password was changed.
  const later = await host(otherDb, ended.signal)
  expect(() => later.auth.session(there)).toThrow()

  const { token, secret } = await a.tokens.create({ name: 'ci', role: 'viewer', expiresInDays: null })
  await expect.poll(() => b.tokens.find(hashOfToken(secret))?.name).toBe('ci')
  await a.tokens.delete(token.id)
  await expect.poll(() => b.tokens.find(hashOfToken(secret))).toBeUndefined()
  expect(b.tokens.list()).toEqual([])
  ended.abort()
  otherDb.close()
})

it('takes away the access of a user on all hosts at once', async () => {
  const ended = new AbortController()
  const otherDb = openHostDatabase(':memory:')
  const a = await host(hostDb, ended.signal)
  await a.accounts.create(OLD)
  const b = await host(otherDb, ended.signal)
  await a.users.create({ name: 'ada', fullName: '', role: 'operator', password: OLD })
  await expect.poll(() => b.users.list().length).toBe(2)
  const credentials = { username: 'ada', password: OLD }
  const login = async () => cookieIn(await b.auth.login(credentials, CLIENT))
  const session = await login()
  expect(b.auth.session(session)).toMatchObject({ username: 'ada', role: 'operator' })

  const change = async (change: { role?: 'viewer'; disabled?: boolean }) =>
    await a.users.update('ada', change, (await a.users.get('ada')).revision, undefined)
  await change({ role: 'viewer' })
  await expect.poll(() => b.users.list()[1]?.role).toBe('viewer')
  expect(() => b.auth.session(session)).toThrow(expect.objectContaining({ code: 'unauthenticated' }))
  const asViewer = await login()
  await change({ disabled: true })
  await expect.poll(() => b.users.list()[1]?.disabled).toBe(true)
  expect(() => b.auth.session(asViewer)).toThrow()
  await expect(login()).rejects.toMatchObject({ code: 'forbidden' })
  await change({ disabled: false })
  await expect.poll(() => b.users.list()[1]?.disabled).toBe(false)
  expect(() => b.auth.session(asViewer)).toThrow()
  const again = await login()
  await a.users.delete('ada', (await a.users.get('ada')).revision, undefined)
  await expect.poll(() => b.users.list().length).toBe(1)
  expect(() => b.auth.session(again)).toThrow()
  await expect(login()).rejects.toMatchObject({ code: 'unauthenticated' })
  ended.abort()
  otherDb.close()
})

it('hides the sessions of other users from versions that only know the administrator', async () => {
  const ended = new AbortController()
  const { accounts, users, auth } = await host(hostDb, ended.signal)
  await accounts.create(OLD)
  await users.create({ name: 'ada', fullName: '', role: 'viewer', password: OLD })
  const [ofAdmin, ofAda] = await Promise.all(
    [ADMINISTRATOR, 'ada'].map(async username => cookieIn(await auth.login({ username, password: OLD }, CLIENT))),
  )
  // They look for the hash of the whole cookie.
  const found = (cookie = '') =>
    hostDb.prepare('SELECT username FROM session WHERE token_hash = ?').get(hashSecret(cookie))
  expect([found(ofAdmin), found(ofAda)]).toEqual([{ username: ADMINISTRATOR }, undefined])
  expect(auth.session(ofAda).username).toBe('ada')
  // Users can edit their cookie.
  const withoutPrefix = ofAda?.replace(/^u\./, '')
  expect(found(withoutPrefix)).toBeUndefined()
  expect(() => auth.session(withoutPrefix)).toThrow()
  ended.abort()
})

it('deletes the sessions of admin on all hosts when its password is reset', async () => {
  const ended = new AbortController()
  const otherDb = openHostDatabase(':memory:')
  const a = await host(hostDb, ended.signal)
  await a.accounts.create(OLD)
  const b = await host(otherDb, ended.signal)
  const credentials = { username: ADMINISTRATOR, password: OLD }
  const session = cookieIn(await a.auth.login(credentials, CLIENT))
  await b.auth.login(credentials, CLIENT)
  // Like a session that the first version began.
  hostDb.exec('UPDATE session SET password_set_at = NULL')
  await a.accounts.rememberSshKeys([])
  expect((await host(hostDb, ended.signal)).auth.session(session).username).toBe(ADMINISTRATOR)

  await a.users.resetPassword(ADMINISTRATOR, NEW)
  expect(() => a.auth.session(session)).toThrow()
  // That version accepts every session that it finds.
  await expect.poll(() => [hostDb, otherDb].flatMap(db => db.prepare('SELECT * FROM session').all())).toEqual([])
  ended.abort()
  otherDb.close()
})

it('delays wrong passwords for one user, although another one logs in from the same address', async () => {
  const ended = new AbortController()
  const { accounts, users, auth } = await host(hostDb, ended.signal)
  await accounts.create(OLD)
  await users.create({ name: 'ada', fullName: '', role: 'viewer', password: NEW })
  const wrong = () => auth.login({ username: ADMINISTRATOR, password: NEW }, CLIENT)
  for (let index = 0; index < 6; index++) {
    await auth.login({ username: 'ada', password: NEW }, CLIENT)
    await expect(wrong()).rejects.toMatchObject({ code: 'unauthenticated' })
  }
  await expect(wrong()).rejects.toMatchObject({ code: 'rate_limited' })
  expect((await auth.login({ username: 'ada', password: NEW }, CLIENT)).session.username).toBe('ada')
  ended.abort()
})

it('ignores a token that only a newer version supports', async () => {
  const ended = new AbortController()
  await store.commit([{ op: 'put', key: recordKey('tokens', newId()), value: { format: 2, role: 'auditor' } }])
  const { tokens } = await host(hostDb, ended.signal)
  expect(tokens.list()).toEqual([])
  ended.abort()
})

it('refuses a password that was changed while it was being checked', async () => {
  const ended = new AbortController()
  const { accounts, auth } = await host(hostDb, ended.signal)
  await accounts.create(OLD)
  const verify = accounts.verify
  vi.spyOn(accounts, 'verify').mockImplementation(async () => {
    await auth.resetPassword(NEW)
    return true
  })
  await expect(auth.login({ username: ADMINISTRATOR, password: OLD }, CLIENT)).rejects.toMatchObject({
    code: 'unauthenticated',
  })
  await expect(
    auth.changePassword(ADMINISTRATOR, { currentPassword: OLD, newPassword: OLD }, CLIENT),
  ).rejects.toMatchObject({
    code: 'forbidden',
  })
  expect(hostDb.prepare('SELECT * FROM session').all()).toEqual([])
  expect(await verify(ADMINISTRATOR, NEW)).toBe(true)
  ended.abort()
})
