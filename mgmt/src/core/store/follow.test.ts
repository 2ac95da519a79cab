import { pino } from 'pino'
import { expect, it } from 'vitest'
import { follow } from './follow.ts'
import { openSqliteStore } from './sqlite.ts'
import type { Store } from './store.ts'

const log = pino({ level: 'silent' })
const put = (store: Store, key: string, value: unknown) => store.commit([{ op: 'put', key, value }])

it('reports existing values, and later changes, until it is aborted', async () => {
  const store = openSqliteStore(':memory:')
  const ended = new AbortController()
  const seen = new Map<string, unknown>()
  await put(store, '/a/1', 'one')
  await put(store, '/b/1', 'another')
  await follow(store, '/a/', (key, value) => seen.set(key, value), { signal: ended.signal, log })
  expect([...seen]).toEqual([['/a/1', 'one']])
  await put(store, '/a/2', 'two')
  await store.commit([{ op: 'delete', key: '/a/1' }])
  await expect.poll(() => Object.fromEntries(seen)).toEqual({ '/a/1': undefined, '/a/2': 'two' })
  ended.abort()
  await put(store, '/a/3', 'three')
  await new Promise(resolve => setImmediate(resolve))
  expect(seen.has('/a/3')).toBe(false)
  await store.close()
})

it('reads everything again when it has missed too many changes', async () => {
  const store = openSqliteStore(':memory:', { keepRevisions: 1 })
  const ended = new AbortController()
  const seen = new Map<string, unknown>()
  await put(store, '/a/gone', 1)
  await follow(store, '/a/', (key, value) => seen.set(key, value), { signal: ended.signal, log })
  const many = Array.from({ length: 20 }, (_, index) => put(store, '/a/kept', index))
  await Promise.all([store.commit([{ op: 'delete', key: '/a/gone' }]), ...many])
  await expect.poll(() => Object.fromEntries(seen)).toEqual({ '/a/gone': undefined, '/a/kept': 19 })
  ended.abort()
  await store.close()
})

it('serves other work while it reports a long list, and misses no change of that time', async () => {
  const store = openSqliteStore(':memory:')
  const ended = new AbortController()
  const seen = new Map<string, unknown>()
  await Promise.all(Array.from({ length: 2_000 }, (_, index) => put(store, `/a/${index}`, 'old')))
  const following = follow(store, '/a/', (key, value) => seen.set(key, value), { signal: ended.signal, log })
  await new Promise(resolve => setImmediate(resolve))
  expect(seen.size).toBeLessThan(2_000)
  await put(store, '/a/999', 'new')
  await following
  expect(seen.size).toBe(2_000)
  await expect.poll(() => seen.get('/a/999')).toBe('new')
  ended.abort()
  await store.close()
})
