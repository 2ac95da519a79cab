import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { apiClient } from '../../testing/api-client.ts'
import { offeredQueries, prometheus } from '../../testing/prometheus.ts'
import { type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'

const soon = { timeout: 90_000, interval: 2_000 }
let host: SimulatedHost
let server: Awaited<ReturnType<typeof prometheus>>
const download = async (path: string) => (await host.send('GET', `/api/v1${path}`, await host.token('viewer'))).body

beforeAll(async () => {
  host = await simulatedHost('alpha')
  const api = apiClient(host, await host.token('administrator'))
  await api.createVm({ name: 'db-1', tags: ['db', 'a "b"'], disks: [{ sizeGiB: 1 }, { sizeGiB: 2 }], start: true })
  await api.createVm({ name: 'forgotten', autostart: true })
  await api.send('POST', '/alert-rules', {
    name: 'Used',
    target: 'hosts',
    metric: 'memoryPercent',
    threshold: 0,
    minutes: 0,
  })
  server = await prometheus(download, {
    authorization: { credentials: (await host.token('viewer')).authorization.replace('Bearer ', '') },
    tls_config: { insecure_skip_verify: true },
    static_configs: [{ targets: [host.address] }],
  })
}, 400_000)
afterAll(async () => {
  await server?.[Symbol.asyncDispose]()
  await host.close()
})

it('every query of the dashboards and alerting rules returns data on Prometheus', async () => {
  const queries = await offeredQueries(download)
  expect(queries.length).toBeGreaterThan(40)
  await vi.waitFor(async () => expect(await server.withoutData(queries)).toEqual([]), soon)
  const tagged = 'limiquantix_vm_disk_size_bytes * on (id) group_left (host) limiquantix_vm_info{tags=~".*,db,.*"}'
  expect(await server.query(tagged)).toMatchObject([{ labels: { host: 'alpha' }, value: 3 * 1024 ** 3 }])
}, 120_000)

it('the alerting rules say what is wrong', async () => {
  const active = async () =>
    (await server.alerts()).map(({ labels, annotations }) => `${labels.severity}: ${annotations.summary}`)
  const expected = ['warning: Used on alpha', 'warning: forgotten is set to start with its host, but is not running']
  await vi.waitFor(async () => expect(await active()).toEqual(expect.arrayContaining(expected)), soon)
  expect((await active()).join()).not.toMatch(/db-1|quorum|discovered/)
}, 120_000)

it('no series is exported twice', async () => {
  const series = (await download('/metrics')).split('\n').map(line => line.replace(/ \S+$/, ''))
  expect(series.filter((line, index) => series.indexOf(line) !== index)).toEqual([])
})

it('service discovery lists hosts by name when it is given a domain', async () => {
  expect(JSON.parse(await download('/metrics/targets?domain=example.test'))).toEqual([
    {
      targets: [host.address.replace('127.0.0.1', 'alpha.example.test')],
      labels: { instance: 'alpha', cluster: 'alpha' },
    },
  ])
  expect((await host.api('GET', '/metrics/targets?domain=a/b')).status).toBe(400)
})
