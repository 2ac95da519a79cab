import { afterAll, beforeAll, expect, test } from 'vitest'
import type { TestHost } from '../../testing/cluster.ts'
import { clusterWithPool, SOON } from '../../testing/cluster-with-pool.ts'

let cluster: Awaited<ReturnType<typeof clusterWithPool>>
let alpha: TestHost
let bravo: TestHost
let charlie: TestHost

beforeAll(async () => {
  cluster = await clusterWithPool(['alpha', 'bravo', 'charlie'])
  ;[alpha, bravo, charlie] = cluster.hosts as [TestHost, TestHost, TestHost]
}, 300_000)
afterAll(() => cluster.close())

const setZone = ({ id }: TestHost, zone: string | null) => cluster.send('PATCH', `/cluster/members/${id}`, { zone })
const zones = () => cluster.hosts.map(({ id }) => alpha.deps.core.roles.zoneOf(id))
const addRule = (rule: object) => cluster.send('POST', '/cluster/placement-rules', { strength: 'must', ...rule })
const hostOf = async (vmId: string) => (await cluster.stateOf(vmId)).hostName

test('hosts join a zone in any spelling', async () => {
  expect(await setZone(alpha, 'a/b')).toMatchObject({ status: 400 })
  await setZone(alpha, 'North')
  await setZone(bravo, 'South')
  expect((await setZone(charlie, 'north')).body).toMatchObject({ zone: 'North', role: 'compute' })
  await expect.poll(zones, SOON).toEqual(['North', 'South', 'North'])
  expect(await cluster.send('GET', '/cluster/zones/west/failure-preview')).toMatchObject({ status: 404 })
  expect(await alpha.deps.features.cluster.service.roundTripTo(bravo.id)).toBeGreaterThan(0)
})

test('a VM stays in its zone, although the other one is emptier, unless the whole zone fails', async () => {
  await cluster.vm('busy', { hostId: charlie.id, start: true })
  const vmId = await cluster.vm('web', { hostId: alpha.id, start: true })
  const { failover } = alpha.deps.features.vms.service
  expect(await failover.previewTakeOver([vmId], [alpha.id, charlie.id])).toMatchObject([{ targetId: bravo.id }])
  await failover.evacuate(vmId)
  await expect.poll(() => cluster.stateOf(vmId), SOON).toMatchObject({ hostName: 'charlie', power: 'running' })
}, 120_000)

test('affinity rules keep VMs in a zone, or in different ones', async () => {
  const pinned = { name: 'pinned', type: 'hosts', tags: ['erp'] }
  expect((await addRule({ ...pinned, zones: ['west'] })).body.message).toContain('in the zone west')
  await addRule({ ...pinned, zones: ['south'] })
  expect(await hostOf(await cluster.vm('erp', { tags: ['erp'], start: true }))).toBe('bravo')

  const { id } = (await addRule({ name: 'rooms', type: 'apart', scope: 'zone', tags: ['db'] })).body
  await cluster.vm('db-1', { hostId: charlie.id, tags: ['db'], start: true })
  expect(await hostOf(await cluster.vm('db-2', { tags: ['db'], start: true }))).toBe('bravo')

  const problems = async () => (await cluster.send('GET', `/cluster/placement-rules/${id}`)).body.state.problems
  await setZone(bravo, 'North')
  await expect.poll(problems, SOON).toMatchObject([{ reason: 'db-1 and db-2 are in the same zone: North.' }])
  await setZone(bravo, null)
  await expect.poll(problems, SOON).toEqual([])
}, 120_000)
