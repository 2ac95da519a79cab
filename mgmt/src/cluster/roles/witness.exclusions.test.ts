import { afterAll, beforeAll, expect, test } from 'vitest'
import type { ClusterIscsi, HostIscsi } from '../../storage/iscsi/iscsi.schema.ts'
import { type TestHost, testCluster } from '../../testing/cluster.ts'
import { type MemberRecord, memberStore } from '../membership/member.store.ts'

const SOON = { timeout: 60_000, interval: 50 }
let cluster: Awaited<ReturnType<typeof testCluster>>
let alpha: TestHost
let small: TestHost
let headers: Record<string, string>
beforeAll(async () => {
  cluster = await testCluster(['alpha', 'bravo', 'small'])
  ;[alpha, , small] = cluster.hosts as [TestHost, TestHost, TestHost]
  headers = await alpha.token('administrator')
}, 120_000)
afterAll(() => cluster.close())

async function change({ id }: TestHost, values: Partial<MemberRecord>): Promise<void> {
  const members = memberStore(cluster.store)
  const { member, revision } = (await members.get(id)) ?? expect.fail('it is a member')
  const { id: _, ...record } = member
  expect(await members.put(id, { ...record, ...values }, revision)).toBe(true)
}
const setRole = async (role: string) => {
  await change(small, { isWitness: role === 'witness' })
  const known = () => cluster.hosts.map(({ deps }) => deps.core.roles.isWitness(small.id))
  await expect.poll(known, SOON).toEqual(cluster.hosts.map(() => role === 'witness'))
}
const get = async <T>(path: string): Promise<T> => (await alpha.send('GET', `/api/v1${path}`, headers)).json()

test('a witness is no capacity, and does not lower the CPU baseline', { timeout: 120_000 }, async () => {
  const { peers } = alpha.deps.features.cluster.service
  const seen = async () => [peers.commonCpuLevel(), (await peers.all().hosts()).length]
  for (const host of cluster.hosts) await change(host, { cpuLevel: host === small ? 2 : 3 })
  await expect.poll(seen, SOON).toEqual([2, 3])
  await setRole('witness')
  await expect.poll(seen, SOON).toEqual([3, 2])
})

test('a witness takes no Ceph disks', { timeout: 120_000 }, async () => {
  await setRole('witness')
  const source = { type: 'ceph', disks: ['one'], otherHosts: [{ hostId: small.id, disks: ['two'] }], copies: 2 }
  const refused = await alpha.send('POST', '/api/v1/pools', headers, { name: 'ceph', source })
  expect(refused.json().message).toContain('small is a witness')
})

test("a host follows the cluster's iSCSI targets only while it is no witness", { timeout: 120_000 }, async () => {
  await setRole('witness')
  const wanted = { target: 'iqn.2026-12.example.nas:disks', portals: ['192.0.2.9:3260'] }
  expect((await small.send('POST', '/api/v1/cluster/iscsi/targets', headers, wanted)).statusCode).toBe(202)
  const states = async () => (await get<ClusterIscsi>('/cluster/iscsi')).targets[0]?.hosts.map(({ state }) => state)
  const own = async () => (await get<HostIscsi>(`/hosts/${small.id}/iscsi`)).targets
  await expect.poll(states, SOON).toEqual(['connected', 'connected'])
  expect(await own()).toEqual([])
  await setRole('compute')
  await expect.poll(states, SOON).toEqual(['connected', 'connected', 'connected'])
  await setRole('witness')
  await expect.poll(own, SOON).toEqual([])
})
