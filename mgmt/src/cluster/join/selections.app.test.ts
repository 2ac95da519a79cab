import { afterAll, beforeAll, expect, test } from 'vitest'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'

let alpha: SimulatedHost
let bravo: SimulatedHost

beforeAll(async () => {
  alpha = await simulatedHost('alpha')
  bravo = await simulatedHost('bravo')
}, 300_000)
afterAll(async () => {
  await bravo.close()
  await alpha.close()
}, 60_000)

async function create(host: SimulatedHost, path: string, body: object): Promise<string> {
  const response = await host.api('POST', path, body)
  expect(response.status, JSON.stringify(response.body)).toBe(201)
  return (response.body as { id: string }).id
}
const read = async (host: SimulatedHost, path: string) =>
  (await host.api('GET', path)).body as { id: string; config: object }

test('what selects VMs by tag keeps those that it had, on both sides of a join', async () => {
  const tags = ['office']
  for (const [host, name] of [
    [alpha, 'theirs'],
    [bravo, 'ours'],
  ] as const) {
    expect(await host.run('POST', '/vms', { name, tags, disks: [], nics: [] })).toMatchObject({ error: null })
    await create(host, '/schedules', { name: `stop-${name}`, action: 'stop', tags, schedule: { every: 'day' } })
  }
  await create(bravo, '/security-groups', { name: 'closed', tags })
  const mandatory = { scope: 'all-except', projectIds: [] }
  const everywhere = `/security-groups/${await create(bravo, '/security-groups', { name: 'everywhere', mandatory })}`
  const join = async () => (await alpha.run('POST', '/cluster/members', accessTo(bravo))).error?.message
  expect(await join().catch(String)).toContain('"everywhere" would also filter the VMs of the cluster')

  const projectId = await create(bravo, '/projects', { name: 'shop' })
  const limited = await bravo.api('PATCH', everywhere, { mandatory: { ...mandatory, projectIds: ['default'] } })
  expect(limited.status).toBe(200)
  const { id } = await read(bravo, '/vms/ours')
  expect(await join()).toBeUndefined()
  const configOf = async (path: string) => (await read(alpha, path)).config
  expect(await configOf('/schedules/stop-ours')).toMatchObject({ vmIds: [id], tags: [] })
  expect(await configOf('/security-groups/closed')).toMatchObject({ vmIds: [id], tags: [] })
  expect(await configOf(everywhere)).toMatchObject({ mandatory: { scope: 'only', projectIds: [projectId] } })
  expect(await configOf('/schedules/stop-theirs')).toMatchObject({ tags, excludedVmIds: [id] })
}, 180_000)
