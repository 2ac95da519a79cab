import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type TestApp, testApp } from '../../testing/app.ts'
import type { Host } from './host.schema.ts'

let server: TestApp
let admin: object
const send = (method: 'GET' | 'POST', path: string, headers: object = admin, body?: object) =>
  server.send(method, `/api/v1${path}`, headers, body)
const hosts = async (): Promise<Host[]> => (await send('GET', '/hosts')).json().items

beforeAll(async () => {
  server = await testApp()
  admin = await server.logIn()
})
afterAll(() => server.close())

describe('reading', () => {
  it('lists hosts by name, in pages', async () => {
    expect((await hosts()).map(({ name }) => name)).toEqual(['alpha', 'bravo', 'charlie'])
    const first = (await send('GET', '/hosts?limit=2')).json()
    expect(first).toMatchObject({ total: 3, items: [{ name: 'alpha' }, { name: 'bravo' }] })
    const second = (await send('GET', `/hosts?limit=2&pageToken=${first.nextPage}`)).json()
    expect(second.items.map(({ name }: Host) => name)).toEqual(['charlie'])
    expect(second.nextPage).toBeUndefined()
  })

  it('returns a host with its ETag', async () => {
    const [host] = await hosts()
    const response = await send('GET', `/hosts/${host?.id}`)
    expect(response.json()).toMatchObject({ id: host?.id, name: 'alpha' })
    expect(response.headers.etag).toMatch(/^"\d+"$/)
  })

  it('returns metrics within the range that the API allows', async () => {
    const [host] = await hosts()
    const response = await send('GET', `/hosts/${host?.id}/metrics?seconds=3600`)
    expect(Object.keys(response.json().series)).toContain('netTxBytesPerSecond')
    for (const seconds of ['59', '31622401', 'x']) {
      expect((await send('GET', `/hosts/${host?.id}/metrics?seconds=${seconds}`)).statusCode).toBe(400)
    }
  })

  it('returns 404 for unknown hosts, and refuses invalid ids', async () => {
    const unknown = await send('GET', '/hosts/01900000-0000-7000-8000-000000000000')
    expect([unknown.statusCode, unknown.json().code]).toEqual([404, 'not_found'])
    expect((await send('GET', '/hosts/..%2f..%2fetc')).statusCode).toBe(400)
  })
})

describe('power', () => {
  it('is for administrators', async () => {
    const [host] = await hosts()
    for (const role of ['viewer', 'operator'] as const) {
      const headers = await server.token(role)
      expect((await send('GET', '/hosts', headers)).statusCode).toBe(200)
      const response = await send('POST', `/hosts/${host?.id}/actions/reboot`, headers, { confirmName: 'alpha' })
      expect(response.json().code).toBe('forbidden')
    }
  })

  it('is refused without the exact name, which the message contains', async () => {
    const [host] = await hosts()
    const url = `/hosts/${host?.id}/actions/power-off`
    const wrong = await send('POST', url, admin, { confirmName: 'bravo' })
    expect([wrong.statusCode, wrong.json().code]).toEqual([400, 'invalid_request'])
    expect(wrong.json().message).toMatch(/confirm with its name: alpha$/)
    for (const body of [{}, { confirmName: 7 }, { confirmName: 'alpha', quickly: true }]) {
      expect((await send('POST', url, admin, body)).statusCode).toBe(400)
    }
    expect((await hosts())[0]?.state.status).toBe('online')
  })

  it('is a task of the caller, and is in the audit log', async () => {
    const host = (await hosts())[2]
    const response = await send('POST', `/hosts/${host?.id}/actions/reboot`, admin, { confirmName: 'charlie' })
    expect(response.statusCode).toBe(202)
    const { taskId } = response.json()
    expect(response.headers.location).toBe(`/api/v1/tasks/${taskId}`)
    expect(await server.deps.core.tasks.wait(taskId)).toMatchObject({
      kind: 'host.reboot',
      status: 'succeeded',
      requestor: 'admin',
      targets: [{ kind: 'hosts', id: host?.id, name: 'charlie' }],
    })
    const { items } = (await send('GET', '/audit')).json()
    expect(items[0]).toMatchObject({ who: 'admin', action: 'host.reboot', target: `hosts/${host?.id}`, outcome: 'ok' })
    expect(items).toContainEqual(expect.objectContaining({ action: 'host.power-off', outcome: 'refused' }))
  })
})
