import { testWorkers } from '../../testing/core.ts'
import '../../host/overview/host.kind.ts'
import { PassThrough, Readable } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { afterEach, expect, it, vi } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import type { Members } from '../membership/members.ts'
import type { PeerClient } from './client.ts'
import { followOthers } from './others.ts'

const PATIENT_MS = 600_000
const id = newId()
let end = () => {}
afterEach(() => {
  end()
  vi.restoreAllMocks()
})

/** Follows one host in maintenance mode, whose responses the test can hold back. */
async function followed() {
  const bravo = { maintenance: 'on', events: new PassThrough(), isDown: false, refusals: 0, isGone: false }
  const published: unknown[] = []
  let gate = { asked: () => {}, open: Promise.resolve() }
  const request = async (_: string, { path }: { path: string }) => {
    if (bravo.isDown) throw new Error('connection refused')
    if (path === '/api/v1/events') {
      bravo.events = new PassThrough()
      return Object.assign(bravo.events, { statusCode: 200 })
    }
    if (path.startsWith('/api/v1/hosts') && bravo.refusals-- > 0)
      return Object.assign(Readable.from(['starting']), { statusCode: 503 })
    gate.asked()
    await gate.open
    const item = { id, maintenance: bravo.maintenance }
    if (bravo.isGone) return Object.assign(Readable.from(['{}']), { statusCode: 404 })
    const body = path.endsWith(id) ? item : { items: path.startsWith('/api/v1/hosts') ? [item] : [] }
    return Object.assign(Readable.from([JSON.stringify(body)]), { statusCode: 200 })
  }
  const contacts = { of: () => ({ responds: true, since: null }), onChange: () => () => {}, lost: () => {} }
  const workers = testWorkers()
  end = () => {
    void workers.close()
    bravo.events.end()
  }
  const others = followOthers({
    core: { owns: () => false, log: { warn: () => {} } as never },
    members: { all: () => [{ id }], get: () => ({ id }) } as unknown as Members,
    peers: { request, contacts } as unknown as PeerClient,
    relay: event => published.push(event),
    withoutHost: {},
    isHeld: () => false,
    workers,
  })
  const maintenance = async (waitMs = PATIENT_MS) => (await others.list('hosts', waitMs))[0]?.maintenance
  expect(await maintenance()).toBe('on')
  /** Ends its maintenance. Resolves when the follower asks for the new state, with a function that lets it respond. */
  const exitMaintenance = async (announce: () => void) => {
    const [asked, open] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    gate = { asked: asked.resolve, open: open.promise }
    bravo.maintenance = 'off'
    announce()
    await asked.promise
    return open.resolve
  }
  const event = { type: 'resource', seq: 1, at: new Date().toISOString(), kind: 'hosts', id, change: 'updated' }
  const report = () => void bravo.events.write(`data: ${JSON.stringify(event)}\n\n`)
  return { bravo, others, maintenance, exitMaintenance, report, published }
}

it.each(['reported', 'made while its events were interrupted'])(
  'a list waits for a change that a host has %s',
  async how => {
    const { bravo, maintenance, exitMaintenance, report } = await followed()
    const respond = await exitMaintenance(how === 'reported' ? report : () => bravo.events.end())
    const listed = maintenance()
    await nextTurn()
    respond()
    expect(await listed).toBe('off')
  },
)

it('waits only for a limited time, and not for changes in other lists', async () => {
  const { others, maintenance, exitMaintenance, report } = await followed()
  await exitMaintenance(report)
  expect(await maintenance(1)).toBe('on')
  expect(await others.list('tasks', PATIENT_MS)).toEqual([])
})

it('reads and publishes a list that a starting host has refused, without being asked for it', async () => {
  const { bravo, maintenance, published } = await followed()
  Object.assign(bravo, { maintenance: 'off', refusals: 2 })
  bravo.events.end()
  // Once when it has reconnected, and once when the list has arrived.
  await expect.poll(() => published, { timeout: 20_000 }).toMatchObject([{ id }, { id }])
  expect(await maintenance()).toBe('off')
})

it('stops waiting when the host cannot be reconnected', async () => {
  const { bravo, maintenance } = await followed()
  bravo.isDown = true
  bravo.events.end()
  await nextTurn()
  expect(await maintenance()).toBe('on')
})

it('an item that another host has deleted leaves this copy too, unless its host still has it', async () => {
  const { bravo, others, maintenance } = await followed()
  others.deleted('hosts', id)
  expect(await maintenance()).toBe('on')
  bravo.isGone = true
  others.deleted('hosts', id)
  expect(await maintenance()).toBeUndefined()
})

it('a refresh publishes what has gone without an event', async () => {
  const { bravo, maintenance, published } = await followed()
  bravo.isGone = true
  vi.spyOn(performance, 'now').mockReturnValue(performance.now() + PATIENT_MS)
  await maintenance()
  await expect.poll(() => published, { timeout: 20_000 }).toMatchObject([{ kind: 'hosts', id }])
  expect(await maintenance()).toBeUndefined()
})
