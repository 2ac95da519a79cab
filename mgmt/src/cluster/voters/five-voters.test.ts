import { afterAll, expect, onTestFinished, test } from 'vitest'
import { etcdClient } from '../../system/etcd/client.ts'
import { listMembers } from '../../system/etcd/members.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'
import { spareVotes } from '../failover/report.rules.ts'
import { ownEndpoint } from '../membership/member.addresses.ts'
import { membershipFiles } from '../membership/membership.ts'

const SOON = { timeout: 180_000, interval: 200 }
const running = new Set<SimulatedHost>()
afterAll(async () => {
  await Promise.all([...running].map(host => host.close()))
}, 300_000)

async function start(name: string): Promise<SimulatedHost> {
  const host = await simulatedHost(name)
  running.add(host)
  return host
}

async function stop(hosts: readonly SimulatedHost[]): Promise<void> {
  for (const host of hosts) running.delete(host)
  await Promise.all(hosts.map(host => host.close()))
}

test('four hosts and a witness have five votes, outlast the loss of two, and return to three', async () => {
  const alpha = await start('alpha')
  const add = async (name: string, role = 'compute') => {
    const host = await start(name)
    expect(await alpha.run('POST', '/cluster/members', { ...accessTo(host), role })).toMatchObject({ error: null })
    return host
  }
  const voters = async () => (await alpha.cluster()).members.flatMap(({ name, voter }) => (voter ? name : [])).sort()
  const rename = async (name: string) => (await alpha.api('PATCH', '/cluster', { name })).status

  const lost = [await add('bravo'), await add('charlie')]
  await expect.poll(voters, SOON).toEqual(['alpha', 'bravo', 'charlie'])
  const witness = await add('witness', 'witness')
  await expect.poll(voters, SOON).toEqual(['alpha', 'bravo', 'witness'])
  const delta = await add('delta')
  await expect.poll(voters, SOON).toEqual(['alpha', 'bravo', 'charlie', 'delta', 'witness'])

  // Two of the three that voted first.
  await stop(lost)
  await expect.poll(async () => spareVotes((await alpha.cluster()).members), SOON).toBe(0)
  await expect.poll(() => rename('three-of-five'), SOON).toBe(200)

  for (const { id, deps } of lost) {
    const gone = await alpha.run('POST', `/cluster/members/${id}/actions/declare-gone`, {
      confirmName: deps.hostName(),
    })
    expect(gone).toMatchObject({ error: null })
  }
  const client = etcdClient(membershipFiles(alpha.deps.config.stateDir))
  onTestFinished(() => client.close())
  const endpoint = ownEndpoint({ id: alpha.id, addresses: [], ports: alpha.deps.config.cluster.ports })
  await expect.poll(async () => (await listMembers(client, endpoint)).members, SOON).toHaveLength(3)
  expect(await voters()).toEqual(['alpha', 'delta', 'witness'])
  await expect.poll(() => rename('three-of-three'), SOON).toBe(200)

  // A witness keeps its role when quorum is forced on it.
  // The first request creates a token, which needs quorum.
  await expect.poll(() => witness.api('GET', '/cluster'), SOON).toMatchObject({ body: { name: 'three-of-three' } })
  await stop([alpha, delta])
  await expect.poll(async () => (await witness.cluster()).readOnlyReason, SOON).not.toBeNull()
  const forced = await witness.run('POST', '/cluster/actions/continue-alone', { confirmName: 'three-of-three' })
  expect(forced).toMatchObject({ error: null })
  const voting = async () => (await witness.cluster()).members.filter(({ voter }) => voter)
  await expect.poll(voting, SOON).toMatchObject([{ name: 'witness', role: 'witness' }])
}, 900_000)
