import { PassThrough } from 'node:stream'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { MemberPort } from '../../core/api/peers.ts'
import { VM_SERIES } from '../../core/metrics/series.rules.ts'
import { type TestHost, testCluster } from '../../testing/cluster.ts'
import { testCore } from '../../testing/core.ts'
import type { StoredVm } from '../vm.store.ts'
import { createMetricsMoves } from './moves.ts'

const SOON = { timeout: 30_000 }
const DAY = 86_400
const NOW = Math.floor(Date.now() / 1000)
const VALUES = VM_SERIES.map((_, index) => index + 1)

let cluster: Awaited<ReturnType<typeof testCluster>>
beforeAll(async () => {
  cluster = await testCluster(['alpha', 'bravo'])
}, 60_000)
afterAll(() => cluster.close())

test('the metrics of a VM are on its new host after a move, and no longer on the old one', async () => {
  const [alpha, bravo] = cluster.hosts as [TestHost, TestHost]
  const headers = await alpha.token('administrator')
  const done = async (path: string, body: object) => {
    const response = await alpha.send('POST', `/api/v1${path}`, headers, body)
    expect(response.statusCode, response.body).toBe(202)
    const { taskId, resourceId } = response.json()
    const ended = async () => (await alpha.send('GET', `/api/v1/tasks/${taskId}`, headers)).json()
    await vi.waitFor(async () => expect(await ended()).toMatchObject({ status: 'succeeded' }), SOON)
    return resourceId
  }
  const id = await done('/vms', { name: 'web', hostId: alpha.id })
  const archives = cluster.hosts.map(host => host.deps.core.metrics)
  for (let time = NOW - 40 * DAY; time < NOW; time += 1800) archives[0]?.add(id, time, VALUES)
  await done(`/vms/${id}/actions/migrate`, { hostId: bravo.id })
  await vi.waitFor(() => expect(archives.map(each => each.rows(id).length > 0)).toEqual([false, true]), SOON)
  const metrics = (await alpha.send('GET', `/api/v1/vms/${id}/metrics?seconds=${30 * DAY}`, headers)).json()
  expect(metrics.timestamps[0]).toBeLessThan(NOW - 29 * DAY)
  expect(new Set(metrics.series.cpuPercent)).toEqual(new Set([1]))
})

test('they stay while the new host does not accept them, and are deleted with the VM', async () => {
  const core = testCore()
  core.metrics.add('a', NOW - DAY, VALUES)
  const present = new Map([['a', { id: 'a', hostId: 'other' } as StoredVm]])
  const records = { find: (id: string) => present.get(id), all: () => present.values() }
  const asked: string[] = []
  const peers = {
    async request(hostId: string, { path }: { path: string }) {
      asked.push(`${hostId} ${path}`)
      const body = new PassThrough().end('{"code":"not_found","message":"Not found.","requestId":"1"}')
      return Object.assign(body, { statusCode: 404 })
    },
  } as unknown as MemberPort
  const sampler = { release() {}, forget: (id: string) => core.metrics.forget(id) }
  const moves = createMetricsMoves(core, records, sampler, () => peers)
  moves.forget('a')
  await vi.waitFor(() => expect(asked).toEqual(['other /api/v1/vms/a/metrics']), SOON)
  expect(core.metrics.rows('a')).toHaveLength(1)
  present.clear()
  moves.forget('a')
  expect(core.metrics.rows('a')).toHaveLength(0)
  await core.close()
})
