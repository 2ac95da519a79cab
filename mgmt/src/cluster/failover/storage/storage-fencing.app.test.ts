import { afterAll, beforeAll, expect, test } from 'vitest'
import type { FailoverState } from '../../../model/members/failover.schema.ts'
import { storageFencingProblems } from '../../../monitoring/alerts/high-availability.rules.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../../testing/simulated-hosts.ts'
import type { PoolFencing } from './storage-fencing.schema.ts'

/** Whole services with etcd, and simulated pools. */

const SOON = { timeout: 60_000, interval: 200 }
let alpha: SimulatedHost
let bravo: SimulatedHost

const set = (pool: string, enabled: boolean) => alpha.api('PUT', `/pools/${pool}/fencing`, { enabled })
const refusal = (text: string) => ({ status: 409, body: { message: expect.stringContaining(text) } })
const run = async (path: string, body?: object) =>
  expect(await alpha.run('POST', path, body)).toMatchObject({ error: null })
const pools = async () => ((await alpha.api('GET', '/cluster/storage-fencing')).body as { items: PoolFencing[] }).items

beforeAll(async () => {
  alpha = await simulatedHost('alpha')
  bravo = await simulatedHost('bravo')
  await run('/cluster/members', accessTo(bravo))
  for (const name of ['fast', 'error-fence']) {
    const source = { type: 'ceph', monitors: ['192.0.2.5'], user: 'vms', pool: name }
    await run('/pools', { name, source, key: `AQ${'A'.repeat(36)}==` })
  }
  await run('/pools', { name: 'nas', source: { type: 'nfs', server: 'nas.example', path: '/vms' } })
}, 300_000)
afterAll(async () => {
  await bravo.close()
  await alpha.close()
}, 60_000)

test('it is refused for storage that cannot fence', async () => {
  expect(await set('nas', true)).toMatchObject(refusal('Only shared disk and Ceph'))
  expect(await set('error-fence', true)).toMatchObject(refusal('does not support fencing'))
  expect(await pools()).toMatchObject([{ enabled: false }, { enabled: false }])
})

test('it is a problem until all hosts have registered, and keeps its pool from being removed', async () => {
  const { body } = await set('fast', true)
  const hosts = [{ id: bravo.id, name: 'bravo', fenced: false, problem: 'The pool is offline.' }]
  expect(storageFencingProblems({ ...(body as PoolFencing), hosts })).toMatchObject([
    { title: 'Storage fencing is not ready for fast' },
  ])
  await expect.poll(async () => (await pools()).flatMap(storageFencingProblems), SOON).toEqual([])
  expect(await alpha.api('DELETE', '/pools/fast')).toMatchObject(refusal('Disable storage fencing'))
}, 150_000)

test('it applies to a host while all disks of its protected VMs are covered', { timeout: 150_000 }, async () => {
  const path = '/cluster/high-availability'
  const report = async () =>
    ((await alpha.api('GET', path)).body as FailoverState).hosts.find(({ id }) => id === bravo.id)
  const start = async (name: string, poolIds: string[]) => {
    const vm = {
      name,
      hostId: bravo.id,
      memoryMiB: 512,
      nics: [],
      start: true,
      disks: poolIds.map(poolId => ({ sizeGiB: 1, poolId })),
    }
    await expect.poll(() => bravo.run('POST', '/vms', vm), SOON).toMatchObject({ error: null })
  }
  await start('covered', ['fast'])
  await alpha.api('PATCH', path, { enabled: true })
  await expect.poll(report, SOON).toMatchObject({ vms: 1, fencing: 'storage', failoverSeconds: 8 })
  await start('mixed', ['fast', 'nas'])
  await expect.poll(report, SOON).toMatchObject({ vms: 2, fencing: 'watchdog' })
})
