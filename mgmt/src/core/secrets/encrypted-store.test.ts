import { mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { sharedPasswordRecord as record } from '../../storage/iscsi/iscsi.kind.ts'
import { keyOf } from '../kinds/keys.ts'
import { openRecords } from '../kinds/record-store.ts'
import { LONG_LIST } from '../store/listings.ts'
import { openSqliteStore, type SqliteStore } from '../store/sqlite.ts'
import { encryptedStore } from './encrypted-store.ts'
import { openHostKeyring } from './host-keyring.ts'
import { encryptAgain, secretsIn } from './stored-secrets.ts'

const LOGIN = { password: 'hunter2 ä🔑', mutual: { user: 'target', password: 'hunter2 back' } }
let directory: string
let inner: SqliteStore
beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'secrets-'))
  inner = openSqliteStore(join(directory, 'state.db'))
})
afterEach(async () => {
  vi.useRealTimers()
  await inner.close()
  await rm(directory, { recursive: true })
})

async function open({ keys = 'keys' } = {}) {
  const keyring = await openHostKeyring(join(directory, keys))
  const store = encryptedStore(inner, keyring)
  return { keyring, store, records: openRecords(store, record) }
}
async function isOnDisk(text: string): Promise<boolean> {
  const files = await Promise.all((await readdir(directory)).map(name => readFile(join(directory, name))))
  return files.some(content => content.includes(text))
}

it('stores no secret as text, and returns it to get, list and watch after a restart', async () => {
  await (await open()).records.put('a', LOGIN)
  expect([await isOnDisk('hunter2'), await isOnDisk('target')]).toEqual([false, true])
  expect((await stat(join(directory, 'keys'))).mode & 0o777).toBe(0o600)
  const { store, records } = await open()
  expect((await records.get('a'))?.value).toEqual(LOGIN)
  expect(await records.list()).toMatchObject([{ value: LOGIN }])
  const changes = store.watch(keyOf(record), 0, new AbortController().signal)[Symbol.asyncIterator]()
  expect((await changes.next()).value).toMatchObject({ value: LOGIN })
})

it('encrypts the secrets of older data, and leaves no trace of them', async () => {
  const before = { records: openRecords(inner, record) }
  await before.records.put('a', LOGIN)
  await before.records.put('deleted', { password: 'hunter2'.repeat(2_000) })
  await before.records.delete('deleted')
  expect((await inner.get(keyOf(record, 'a')))?.value).toEqual(LOGIN)
  const { store, records } = await open()
  await encryptAgain(store, () => false)
  store.scrubOnce()
  expect(await isOnDisk('hunter2')).toBe(false)
  expect((await records.get('a'))?.value).toEqual(LOGIN)
  expect(await secretsIn(store)).toMatchObject([{ changedAt: null }, { changedAt: null }])
})

it('dates a secret by its own last change, also after a rotation', async () => {
  const { store, records, keyring } = await open()
  const [first, second] = ['2026-01-01T00:00:00.000Z', '2026-02-01T00:00:00.000Z']
  vi.setSystemTime(first)
  await records.put('a', LOGIN)
  vi.setSystemTime(second)
  await records.put('a', { ...LOGIN, password: 'other' })
  vi.useRealTimers()
  await keyring.rotate()
  // As after a crash at this point.
  expect((await (await open()).records.get('a'))?.value.password).toBe('other')
  await encryptAgain(store, keyring.isRetired)
  const keyId = (await keyring.active()).id
  expect(await secretsIn(store)).toMatchObject([second, first].map(changedAt => ({ keyId, changedAt })))
})

it('does not overwrite a change that is made while it encrypts again', async () => {
  const { store, records } = await open()
  await records.put('a', LOGIN)
  const commit = vi.fn(store.commit).mockImplementationOnce(async (...request) => {
    await records.put('a', { password: 'newer' })
    return await store.commit(...request)
  })
  await encryptAgain({ ...store, commit }, () => true)
  expect((await records.get('a'))?.value).toEqual({ password: 'newer' })
})

it('does not decrypt a secret in another record', async () => {
  const { store, records } = await open()
  await records.put('a', { password: 'hunter2' })
  await inner.commit([{ op: 'put', key: keyOf(record, 'b'), value: (await inner.get(keyOf(record, 'a')))?.value }])
  expect(await secretsIn(store)).toMatchObject([{ isReadable: true }, { isReadable: false }])
})

it('lets a secret be replaced when the key is damaged, and preserves the others', async () => {
  await (await open()).records.put('a', LOGIN)
  await writeFile(join(directory, 'damaged'), '\0\0\0')
  const { store, records } = await open({ keys: 'damaged' })
  await records.put('a', { ...(await records.get('a'))?.value, password: 'again' })
  expect(await secretsIn(store)).toMatchObject([{ isReadable: true }, { isReadable: false }])
  expect((await (await open()).records.get('a'))?.value.mutual).toEqual(LOGIN.mutual)
})

it('decrypts a long list too, by its own prefix and by a shorter one', async () => {
  const { store, records } = await open()
  await Promise.all(Array.from({ length: LONG_LIST }, (_, at) => records.put(`${at}`, LOGIN)))
  for (const prefix of [keyOf(record), '/'])
    expect(
      (await store.list(prefix)).entries.filter(({ key }) => key.startsWith(keyOf(record))).map(({ value }) => value),
    ).toEqual(Array(LONG_LIST).fill(LOGIN))
})
