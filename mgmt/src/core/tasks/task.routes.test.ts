import { once } from 'node:events'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type TestApp, testApp } from '../../testing/app.ts'

let server: TestApp
beforeAll(async () => {
  server = await testApp({})
})
afterAll(() => server.close())

/** A task that runs until it is cancelled. */
const endless = async (requestor: string) => {
  const spec = { kind: 'host.install-update', title: 'Install version 2', targets: [], requestor, cancellable: true }
  const { id } = await server.deps.core.tasks.start(spec, async ({ signal }) => {
    await once(signal, 'abort')
    signal.throwIfAborted()
  })
  return id
}
const cancel = async (id: string, headers: Record<string, string>) =>
  (await server.send('POST', `/api/v1/tasks/${id}/actions/cancel`, headers, {})).statusCode
const statusOf = async (id: string) => (await server.deps.core.tasks.wait(id)).status

describe('a task is cancelled', () => {
  it('by an operator only if it is their own', async () => {
    const operator = await server.token('operator')
    const foreign = await endless('admin')
    expect(await cancel(foreign, operator)).toBe(403)
    const own = await endless('token:test-operator')
    expect(await cancel(own, operator)).toBe(200)
    expect(await statusOf(own)).toBe('cancelled')

    const running = await server.send('GET', `/api/v1/tasks/${foreign}`, operator)
    expect(running.json().status).toBe('running')
    expect(await cancel(foreign, await server.token('administrator'))).toBe(200)
    expect(await statusOf(foreign)).toBe('cancelled')
  })

  it('not by a viewer', async () => {
    const own = await endless('token:test-viewer')
    expect(await cancel(own, await server.token('viewer'))).toBe(403)
    expect(await cancel(own, await server.logIn())).toBe(200)
  })
})

describe('a request with `wait`', () => {
  const get = async (id: string, wait: string) =>
    await server.send('GET', `/api/v1/tasks/${id}?wait=${wait}`, await server.token('viewer'))

  it('returns when the task ends, or with the running task when the time is up', async () => {
    const id = await endless('admin')
    const waiting = get(id, '60')
    expect((await get(id, '0.05')).json().status).toBe('running')
    server.deps.core.tasks.cancel(id)
    expect((await waiting).json().status).toBe('cancelled')
    expect((await get(id, '60')).json().status).toBe('cancelled')
  })

  it('does not wait for an unknown task, or longer than a minute', async () => {
    const unknown = '01890000-0000-7000-8000-000000000001'
    expect([(await get(unknown, '60')).statusCode, (await get(unknown, '61')).statusCode]).toEqual([404, 400])
  })
})
