import type { IncomingMessage } from 'node:http'
import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import type { MemberPort } from '../api/peers.ts'
import { newId } from '../lib/id.ts'
import { runOnPeer } from './run-on-peer.ts'
import type { Task } from './task.schema.ts'

const at = (second: number) => `2026-01-01T00:00:0${second}.000Z`
const task = (change: Partial<Task>): Task => ({
  id: newId(),
  kind: 'pool.add-disks',
  title: 'Add disks',
  targets: [],
  requestor: 'system',
  status: 'running',
  progress: null,
  cancellable: false,
  log: [],
  error: null,
  createdAt: at(0),
  startedAt: at(0),
  endedAt: null,
  ...change,
})

/** Another host, with what it responds one after another. */
function peerWith(...responses: (readonly [status: number, body: object] | Error)[]) {
  const asked: string[] = []
  const peers: MemberPort = {
    hostIds: () => [],
    hostName: id => id,
    async request(_hostId, { method, path }) {
      asked.push(`${method} ${path}`)
      const next = responses.shift()
      if (next === undefined || next instanceof Error) throw next ?? new Error('nothing more was expected')
      const [statusCode, body] = next
      return Object.assign(Readable.from([JSON.stringify(body)]), { statusCode }) as unknown as IncomingMessage
    },
  }
  const log: string[] = []
  const run = (signal = new AbortController().signal) =>
    runOnPeer(peers, 'bravo', { path: '/api/v1/x', body: {} }, { signal, log: line => log.push(line) })
  return { asked, log, run }
}

it('follows a task on another host to its end, and passes on each line once', async () => {
  const first = { at: at(1), message: 'one' }
  const { asked, log, run } = peerWith(
    [202, { taskId: 't' }],
    [200, task({ log: [first] })],
    [200, task({ log: [first, { at: at(2), message: 'two' }], status: 'succeeded' })],
  )
  await run()
  expect(log).toEqual(['one', 'two'])
  expect(asked).toEqual(['POST /api/v1/x', 'GET /api/v1/tasks/t', 'GET /api/v1/tasks/t'])
})

it('fails with what the other host says', async () => {
  const refused = { code: 'in_use', message: 'It is in use.', requestId: '1' }
  await expect(peerWith([409, refused]).run()).rejects.toMatchObject({ code: 'in_use', message: 'It is in use.' })
  const error = { code: 'interrupted', message: 'The service was restarted.' }
  const failed = peerWith([202, { taskId: 't' }], [200, task({ status: 'failed', error })])
  await expect(failed.run()).rejects.toMatchObject({ code: 'internal', message: error.message })
})

it('is cancelled there too', async () => {
  const ending = new AbortController()
  const { asked, run } = peerWith([202, { taskId: 't' }], [200, task({})], [200, {}])
  const running = run(ending.signal)
  ending.abort(new Error('cancelled'))
  await expect(running).rejects.toThrow('cancelled')
  expect(asked.at(-1)).toBe('POST /api/v1/tasks/t/actions/cancel')
})

it('takes the refusal of a service that is stopping for a passing one', async () => {
  const closing = [503, { statusCode: 503, error: 'Service Unavailable', message: 'Service Unavailable' }] as const
  await expect(peerWith(closing).run()).rejects.toMatchObject({ code: 'unavailable' })
  const { run, asked } = peerWith([202, { taskId: 't' }], closing, [200, task({ status: 'succeeded' })])
  await run()
  expect(asked).toHaveLength(3)
})
