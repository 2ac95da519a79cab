import { request as httpRequest } from 'node:http'
import { connect } from 'node:http2'
import type { AddressInfo } from 'node:net'
import Fastify, { type FastifyServerOptions } from 'fastify'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { testApp } from '../../testing/app.ts'
import { ApiError } from '../api/errors.ts'
import { openHostDatabase } from '../store/host-database.ts'
import { handleErrors } from './errors.ts'
import { registerIdempotency } from './idempotency.ts'

describe('Idempotency-Key', () => {
  let made: unknown[] = []
  let gate: Promise<void> = Promise.resolve()
  let now = 1_000_000
  const db = openHostDatabase(':memory:')
  const build = (options: object = {}) => {
    const app = Fastify(options as FastifyServerOptions)
    handleErrors(app)
    registerIdempotency(app, db, () => now)
    app.post('/things', async (request, reply) => {
      await gate
      if (JSON.stringify(request.body).includes('bad')) throw new ApiError('name_taken', 'taken')
      made.push(request.body)
      return reply.code(202).header('location', `/tasks/${made.length}`).send({ number: made.length })
    })
    app.post('/secrets', { config: { idempotent: false } }, async () => ({ secret: made.push('secret') }))
    return app
  }
  let app = build()
  beforeEach(() => {
    made = []
    gate = Promise.resolve()
    app = build()
    db.exec('DELETE FROM idempotency')
  })
  afterEach(() => app.close())

  const post = (payload: object, key?: string, url = '/things') =>
    app.inject({ method: 'POST', url, payload, headers: key === undefined ? {} : { 'idempotency-key': key } })

  it('runs a repeated request once and returns the same response', async () => {
    const first = await post({ name: 'a' }, 'k1')
    const second = await post({ name: 'a' }, 'k1')
    expect(made).toHaveLength(1)
    expect([second.statusCode, second.body, second.headers.location]).toEqual([202, first.body, '/tasks/1'])
    expect(second.headers['idempotency-replayed']).toBe('true')
    expect(second.headers['content-type']).toBe('application/json; charset=utf-8')
    await post({ name: 'a' }, 'k2')
    await post({ name: 'a' })
    expect(made).toHaveLength(3)
  })

  it('repeats long responses too, which are buffers', async () => {
    app.post('/long', async (_request, reply) => reply.type('application/json').send(Buffer.from('{"long":true}')))
    const answers = [await post({}, 'k1', '/long'), await post({}, 'k1', '/long')]
    expect(answers.map(response => response.body)).toEqual(['{"long":true}', '{"long":true}'])
    expect(answers[1]?.headers['idempotency-replayed']).toBe('true')
  })

  it('refuses a key that was used for another request', async () => {
    await post({ name: 'a' }, 'k1')
    expect((await post({ name: 'b' }, 'k1')).json().code).toBe('invalid_request')
    expect((await post({ name: 'a' }, 'not printable \u00e4')).statusCode).toBe(400)
    expect(made).toHaveLength(1)
  })

  it('allows a failed request to be retried', async () => {
    expect((await post({ name: 'bad' }, 'k1')).statusCode).toBe(409)
    expect((await post({ name: 'good' }, 'k1')).statusCode).toBe(202)
  })

  it('refuses the second of two concurrent requests', async () => {
    const { promise, resolve } = Promise.withResolvers<void>()
    gate = promise
    // An injected request starts when it is awaited.
    const first = post({ name: 'a' }, 'k1').then(response => response)
    const second = await post({ name: 'a' }, 'k1')
    expect([second.statusCode, second.json().code]).toEqual([409, 'illegal_state'])
    resolve()
    expect((await first).statusCode).toBe(202)
    expect(made).toHaveLength(1)
  })

  /** Closes the connection of a request in progress; returns a function that lets the work end. */
  async function cutOff(begin: (port: number) => { destroy(): unknown }): Promise<() => void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    gate = promise
    await app.listen({ host: '127.0.0.1', port: 0 })
    const client = begin((app.server.address() as AddressInfo).port)
    await expect.poll(() => db.prepare('SELECT key FROM idempotency').all()).toHaveLength(1)
    client.destroy()
    const connections = () => new Promise(response => app.server.getConnections((_, count) => response(count)))
    await expect.poll(connections).toBe(0)
    return resolve
  }
  const headers = { 'content-type': 'application/json', 'idempotency-key': 'k1' }

  it('runs once when the connection is lost before the response', async () => {
    app = build({ http2: true })
    const finish = await cutOff(port => {
      const client = connect(`http://127.0.0.1:${port}`)
      const stream = client.request({ ':path': '/things', ':method': 'POST', ...headers })
      stream.on('error', () => {}).end('{"name":"a"}')
      return client
    })
    expect((await post({ name: 'a' }, 'k1')).json().code).toBe('illegal_state')
    finish()
    await expect.poll(async () => (await post({ name: 'a' }, 'k1')).headers['idempotency-replayed']).toBe('true')
    expect(made).toHaveLength(1)
  })

  it('allows a retry after a failure whose connection was lost', async () => {
    const finish = await cutOff(port => {
      const request = httpRequest({ host: '127.0.0.1', port, path: '/things', method: 'POST', headers })
      return request.on('error', () => {}).end('{"name":"bad"}')
    })
    finish()
    await expect.poll(async () => (await post({ name: 'good' }, 'k1')).statusCode).toBe(202)
  })

  it('expires after a day', async () => {
    await post({ name: 'a' }, 'k1')
    now += 25 * 3_600_000
    await post({ name: 'a' }, 'k1')
    expect(made).toHaveLength(2)
  })

  it('stores no secrets', async () => {
    await post({}, 'k1', '/secrets')
    await post({}, 'k1', '/secrets')
    expect(made).toHaveLength(2)
    expect(db.prepare('SELECT * FROM idempotency').all()).toEqual([])
  })

  it('keeps responses across a restart, and frees interrupted requests', async () => {
    await post({ name: 'a' }, 'k1')
    db.prepare("INSERT INTO idempotency (key, fingerprint, created_at) VALUES (' k2', 'x', ?)").run(now)
    app = build()
    expect((await post({ name: 'a' }, 'k1')).headers['idempotency-replayed']).toBe('true')
    expect((await post({ name: 'b' }, 'k2')).statusCode).toBe(202)
  })

  it('is separate for each token', async () => {
    const t = await testApp()
    const tokens = [await t.token('administrator'), await t.token('operator')]
    const body = { name: 'x.iso', kind: 'iso', sizeBytes: 1000 }
    const announce = async (token?: object) =>
      (await t.send('POST', '/api/v1/uploads', { ...token, 'idempotency-key': 'k1' }, body)).json().id
    const [one, two] = [await announce(tokens[0]), await announce(tokens[1])]
    expect([await announce(tokens[0]), two === one]).toEqual([one, false])
    await t.close()
  })
})

it('a flood of keys displaces only the responses of its own caller', async () => {
  const app = Fastify()
  app.addHook('onRequest', async request => {
    const name = String(request.headers.from)
    request.principal = { id: name, name, role: name === 'admin' ? 'administrator' : 'none', via: 'token' }
  })
  const db = openHostDatabase(':memory:')
  registerIdempotency(app, db, Date.now, { total: 10, reserve: 2, perProject: 4, perUser: 4 })
  app.post('/things', async () => ({}))
  const isReplayed = async (from: string, key: string) => {
    const { headers } = await app.inject({ method: 'POST', url: '/things', headers: { from, 'idempotency-key': key } })
    return headers['idempotency-replayed'] === 'true'
  }
  for (const other of ['admin', 'zoe']) await isReplayed(other, 'first')
  for (let index = 0; index < 20; index++) await isReplayed('ana', `key-${index}`)
  expect(db.prepare('SELECT key FROM idempotency').all()).toHaveLength(6)
  for (const other of ['admin', 'zoe']) expect(await isReplayed(other, 'first'), other).toBe(true)
  expect(await isReplayed('ana', 'key-19')).toBe(true)
  expect(await isReplayed('ana', 'key-0')).toBe(false)
})
