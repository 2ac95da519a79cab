import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import type { Alert } from '../../model/alerts/alert.schema.ts'
import { type TestApp, testApp } from '../../testing/app.ts'

let server: TestApp
let viewer: object
const list = async (query = '') => {
  const response = await server.send('GET', `/api/v1/alerts?limit=1000${query}`, viewer)
  return (response.json() as { items: Alert[] }).items
}
const soon = { timeout: 30_000, interval: 100 }

beforeAll(async () => {
  server = await testApp()
  await server.logIn()
  viewer = await server.token('viewer')
})
afterAll(() => server.close())

it('problems of hosts are alerts, each with its page', async () => {
  await vi.waitFor(async () => expect((await list()).length).toBeGreaterThan(1), soon)
  const alerts = await list('&present=true')
  const mirror = alerts.find(({ kind }) => kind === 'mirror')
  expect(mirror).toMatchObject({ severity: 'warning', title: 'Boot mirror degraded on bravo', endedAt: null })
  expect(mirror?.message).toContain('serial number SIM-BN2) has failed. Replace the missing disk')
  expect(mirror?.page).toBe(`/hosts/${mirror?.resource.id}`)
  expect(alerts.find(({ kind }) => kind === 'disk')).toMatchObject({ severity: 'critical' })
  expect(await list('&present=false')).toEqual([])
})

it('an operator acknowledges one with a comment, a viewer cannot', async () => {
  const [alert] = await list()
  const path = `/api/v1/alerts/${alert?.id}/actions/acknowledge`
  expect((await server.send('POST', path, viewer, {})).statusCode).toBe(403)
  const operator = await server.token('operator')
  expect((await server.send('POST', path, operator, { comment: 'x'.repeat(501) })).statusCode).toBe(400)
  const response = await server.send('POST', path, operator, { comment: 'Ordered a disk' })
  expect(response.json()).toMatchObject({ acknowledged: { by: 'token:test-operator', comment: 'Ordered a disk' } })
  expect((await list()).find(({ id }) => id === alert?.id)?.acknowledged?.comment).toBe('Ordered a disk')
})

it('Prometheus reads the metrics with the token of a viewer', async () => {
  for (const path of ['/metrics', '/api/v1/metrics']) {
    expect((await server.send('GET', path)).statusCode).toBe(401)
    const response = await server.send('GET', path, viewer)
    expect(response.headers['content-type']).toBe('text/plain; version=0.0.4; charset=utf-8')
    expect(response.body).toContain('# TYPE limiquantix_host_cpu_seconds_total counter\n')
    expect(response.body).toMatch(/^limiquantix_host_cpu_seconds_total\{host="alpha"\} \d+(\.\d+)?$/m)
    expect(response.body).toMatch(/^limiquantix_pool_up\{pool="local",id="[^"]+",type="directory"\} 1$/m)
    expect(response.body).toMatch(/^limiquantix_alerts\{severity="critical"\} \d$/m)
    const lines = response.body.trimEnd().split('\n')
    expect(lines.filter(line => !/^(# (HELP|TYPE) \w+ .+|\w+(\{(\w+="[^"]*",?)+\})? -?[\d.e+]+)$/.test(line))).toEqual(
      [],
    )
  }
})

it('background work that keeps failing raises one alert, and is in the health report but not in /healthz', async () => {
  const { workers, hostId } = server.deps.core
  let isBroken = true
  const run = () => (isBroken ? Promise.reject(new Error('nas.example refused')) : undefined)
  // The failures begin long enough ago.
  vi.spyOn(Date, 'now').mockReturnValue(Date.now() - 600_000)
  const broken = ['Growing pools', 'Checking pools'].map(title => workers.add(title, { title, maxRetryMs: 100, run }))
  await Promise.allSettled(broken.map(worker => worker.run()))
  vi.mocked(Date.now).mockRestore()

  const raised = async () => (await list('&present=true')).filter(({ title }) => title.startsWith('Background work'))
  await vi.waitFor(async () => expect(await raised()).toHaveLength(1), soon)
  expect((await raised())[0]?.message).toMatch(/^Checking pools\. Growing pools\. The host keeps trying/)
  expect((await server.send('GET', '/healthz')).statusCode).toBe(200)
  const path = `/api/v1/hosts/${hostId}/health`
  expect((await server.send('GET', path, viewer)).statusCode).toBe(403)
  const report = (await server.send('GET', path, await server.token('administrator'))).json()
  expect(report.workers).toContainEqual(
    expect.objectContaining({
      title: 'Growing pools',
      status: 'failing',
      lastError: { at: expect.any(String), message: 'nas.example refused' },
    }),
  )

  isBroken = false
  await vi.waitFor(async () => expect(await raised()).toEqual([]), soon)
})
