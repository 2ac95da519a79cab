import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { notesFeature } from '../../testing/notes/index.ts'
import { noteKind } from '../../testing/notes/note.kind.ts'
import { Note } from '../../testing/notes/note.schema.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'
import type { ApiEvent } from '../events/event.schema.ts'
import { newId } from '../lib/id.ts'
import { keyOf } from './keys.ts'

/** A new kind, which nothing but its own three files knows, through HTTP: on standalone hosts, then in a cluster. */

const SOON = { timeout: 120_000, interval: 100 }
let alpha: SimulatedHost
let bravo: SimulatedHost
beforeAll(async () => {
  alpha = await simulatedHost('alpha', { features: context => ({ notes: notesFeature(context) }) })
  bravo = await simulatedHost('bravo', { features: context => ({ notes: notesFeature(context) }) })
}, 300_000)
afterAll(async () => {
  await Promise.all([alpha, bravo].map(host => host.close()))
}, 300_000)

/** As an administrator. Tokens do not survive a join, so each request has its own. */
async function send(
  host: SimulatedHost,
  method: 'GET' | 'POST' | 'PATCH' | 'DELETE',
  path: string,
  etag?: unknown,
  body?: object,
) {
  const { secret } = await host.deps.tokens.create({ name: newId(), role: 'administrator', expiresInDays: null })
  const headers = { authorization: `Bearer ${secret}`, ...(etag !== undefined && { 'if-match': etag }) }
  return await host.send(method, `/api/v1${path}`, headers, body)
}
const create = async (host: SimulatedHost, name: string, more: object = {}, query = '') =>
  Note.parse((await host.api('POST', `/notes${query}`, { name, text: '', ...more })).body)
const namesOn = async (host: SimulatedHost, list = 'notes') =>
  ((await host.api('GET', `/${list}`)).body as { items: Note[] }).items.map(({ name }) => name).sort()
const stored = async ({ deps }: SimulatedHost, id: string) => (await deps.core.store.get(keyOf(noteKind, id)))?.value

function eventsOn({ deps }: SimulatedHost, id?: string): string[] {
  const seen: string[] = []
  const listen = (event: ApiEvent) => {
    if (event.type === 'resource' && event.kind === 'notes' && (id ?? event.id) === event.id) seen.push(event.change)
  }
  deps.core.events.subscribe(undefined, listen, () => {})
  return seen
}

test('a standalone host creates, lists, changes and deletes it, with ETags, events and references', async () => {
  const events = eventsOn(alpha)
  const folder = (await send(alpha, 'POST', '/folders', undefined, { name: 'Drafts' })).json()
  const created = await send(alpha, 'POST', '/notes', undefined, { name: 'agenda', text: 'a', folderId: folder.id })
  const path = `/notes/${created.json().id}`
  expect([created.statusCode, created.headers.location]).toEqual([201, `/api/v1${path}`])
  expect(await namesOn(alpha)).toEqual(['agenda'])

  const refusals = [
    await send(alpha, 'POST', '/notes', undefined, { name: 'Agenda', text: '' }),
    await send(alpha, 'POST', '/notes', undefined, { name: 'lost', text: '', folderId: newId() }),
    await send(alpha, 'PATCH', path, undefined, { text: 'b' }),
    await send(alpha, 'PATCH', path, '"1"', { text: 'b' }),
    await send(alpha, 'DELETE', `/folders/${folder.id}`, '*'),
    await alpha.send('DELETE', `/api/v1${path}`, { ...(await alpha.token('viewer')), 'if-match': '*' }),
  ]
  expect(refusals.map(response => response.json().code)).toEqual([
    'name_taken',
    'invalid_request',
    'precondition_required',
    'etag_mismatch',
    'in_use',
    'forbidden',
  ])

  const same = await send(alpha, 'PATCH', path, created.headers.etag, { text: 'a' })
  expect(same.headers.etag).toBe(created.headers.etag)
  const changed = await send(alpha, 'PATCH', path, created.headers.etag, { text: 'b' })
  expect(changed.json().config).toEqual({ text: 'b', folderId: folder.id })
  expect((await send(alpha, 'DELETE', path, changed.headers.etag)).statusCode).toBe(204)
  expect((await send(alpha, 'GET', path)).statusCode).toBe(404)
  expect((await send(alpha, 'DELETE', `/folders/${folder.id}`, '*')).statusCode).toBe(204)
  expect(events).toEqual(['created', 'updated', 'deleted'])
}, 300_000)

test('it comes with a joining host, is served by its owner, and leaves with it', async () => {
  await create(alpha, 'plan')
  const { id } = await create(bravo, 'plan')
  const before = (await stored(bravo, id)) as { config: object }
  const newer = { ...before, regionId: 'shop', config: { ...before.config, colour: 'red' } }
  await bravo.deps.core.store.commit([{ op: 'put', key: keyOf(noteKind, id), value: newer }])
  for (const host of [alpha, bravo]) await host.api('POST', '/folders', { name: 'Shop' })

  expect(await alpha.run('POST', '/cluster/members', accessTo(bravo))).toMatchObject({ error: null })
  for (const host of [alpha, bravo]) {
    await vi.waitFor(async () => expect(await namesOn(host)).toEqual(['plan', 'plan-bravo']), SOON)
    expect(await namesOn(host, 'folders')).toEqual(['Shop', 'Shop-bravo'])
  }

  // Only its owner can change it, so these requests are forwarded.
  const events = eventsOn(alpha, id)
  const changed = await send(alpha, 'PATCH', `/notes/${id}`, '*', { text: 'from alpha' })
  expect([changed.statusCode, changed.json().config]).toEqual([200, { text: 'from alpha', folderId: null }])
  await vi.waitFor(async () => {
    const { items } = (await alpha.api('GET', '/notes')).body as { items: Note[] }
    expect(items.find(note => note.id === id)?.config.text).toBe('from alpha')
    expect(events).toContain('updated')
  }, SOON)
  const placed = await create(alpha, 'placed', {}, `?hostId=${bravo.id}`)
  expect(await stored(bravo, placed.id)).toMatchObject({ hostId: bravo.id })

  expect(await bravo.run('DELETE', `/cluster/members/${bravo.id}`)).toMatchObject({ error: null })
  expect(await namesOn(bravo)).toEqual(['placed', 'plan-bravo'])
  await vi.waitFor(async () => expect(await namesOn(alpha)).toEqual(['plan']), SOON)
  expect(await stored(bravo, id)).toMatchObject({ regionId: 'shop', config: { text: 'from alpha', colour: 'red' } })
  expect((await bravo.api('POST', '/notes', { name: 'placed', text: '' })).status).toBe(409)
}, 400_000)
