import { afterAll, beforeAll, expect, it } from 'vitest'
import { type TestApp, testApp } from '../../testing/app.ts'

let t: TestApp
let admin: object
beforeAll(async () => {
  t = await testApp()
  admin = await t.token('administrator')
})
afterAll(() => t.close())

const send = async (payload: string | Buffer, headers: object) =>
  await t.app.inject({
    method: 'POST',
    url: `/api/v1/hosts/${t.deps.core.hostId}/update/bundle`,
    payload,
    headers: { ...admin, ...headers },
  })

it('refuses an update with another content type', async () => {
  for (const type of ['application/json', 'text/plain', 'application/x-www-form-urlencoded']) {
    const response = await send('{"half":', { 'content-type': type })
    expect([type, response.statusCode, response.json().message]).toEqual([
      type,
      415,
      'Upload the update as application/octet-stream.',
    ])
  }
})

it('accepts an update with an idempotency key', async () => {
  // A real connection: an injected body can be serialised as JSON, a stream from a socket cannot.
  const url = await t.app.listen({ host: '127.0.0.1', port: 0 })
  const response = await fetch(`${url}/api/v1/hosts/${t.deps.core.hostId}/update/bundle`, {
    method: 'POST',
    headers: { ...admin, 'content-type': 'application/octet-stream', 'idempotency-key': 'k1' },
    body: 'no update',
  })
  // The service got it, and has no key to verify it with.
  expect(response.status).toBe(409)
  expect(await response.json()).toMatchObject({ code: 'illegal_state' })
})
