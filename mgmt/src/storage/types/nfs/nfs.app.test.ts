import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { type TestApp, testApp } from '../../../testing/app.ts'

describe('a pool on an NFS server', () => {
  let server: TestApp
  let admin: object
  beforeAll(async () => {
    server = await testApp()
    admin = await server.logIn()
  })
  afterAll(() => server.close())
  const create = (name: string, source: object) =>
    server.send('POST', '/api/v1/pools', admin, { name, source: { type: 'nfs', ...source } })

  it('is created from an export as users write it, for all hosts, and only once', async () => {
    const { taskId, resourceId } = (await create('nas', { server: 'nfs://nas.example/srv/vms/' })).json()
    expect((await server.deps.core.tasks.wait(taskId)).error).toBeNull()
    const pool = (await server.send('GET', `/api/v1/pools/${resourceId}`, admin)).json()
    expect(pool.config).toMatchObject({
      type: 'nfs',
      shared: true,
      source: { type: 'nfs', server: 'nas.example', path: '/srv/vms' },
    })
    expect(pool.state).toMatchObject({ status: 'online', content: ['volumes', 'images'] })
    expect((await create('again', { server: 'nas.example:/srv/vms' })).json().code).toBe('in_use')
  })

  it('is refused with the reason, before anything is stored', async () => {
    for (const [source, code, reason] of [
      [{ server: 'error.example:/srv' }, 'unavailable', 'is not responding'],
      [{ server: 'nas.example:/private' }, 'unavailable', 'is not exported'],
      [{ server: 'nas.example' }, 'invalid_request', ''],
    ] as const) {
      const refusal = (await create('bad', source)).json()
      expect([refusal.code, refusal.message]).toEqual([code, expect.stringContaining(reason)])
    }
    const { items } = (await server.send('GET', '/api/v1/pools', admin)).json()
    expect(items.map(({ name }: { name: string }) => name)).not.toContain('bad')
  })
})
