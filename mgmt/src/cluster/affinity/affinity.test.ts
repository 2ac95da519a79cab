import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { clusterWithPool, SOON } from '../../testing/cluster-with-pool.ts'

const PATH = '/cluster/placement-rules'
let t: Awaited<ReturnType<typeof clusterWithPool>>
let [alpha, bravo] = ['', '']

beforeAll(async () => {
  t = await clusterWithPool(['alpha', 'bravo'])
  ;[alpha = '', bravo = ''] = t.hosts.map(({ id }) => id)
}, 60_000)
afterAll(() => t.close())

test('a rule is checked, named once, changed and deleted', async () => {
  const create = async (body: object) => await t.send('POST', PATH, { name: 'Rule', type: 'apart', ...body })
  const bad = [
    ...[{}, { vmIds: [alpha, bravo] }, { tags: ['x'], hostIds: [alpha] }, { type: 'hosts' }],
    ...[
      { type: 'hosts', tags: ['x'], hostIds: [t.poolId] },
      { tags: ['x'], name: ' ' },
      { tags: ['x'], colour: 'red' },
    ],
  ]
  for (const body of bad) expect(await create(body)).toMatchObject({ status: 400, body: { code: 'invalid_request' } })
  const { status, etag, body } = await create({ tags: ['x'] })
  expect([status, body.config.strength, body.state]).toEqual([201, 'should', { vms: 0, problems: [] }])
  expect((await create({ tags: ['x'], name: 'RULE' })).body.code).toBe('name_taken')
  const path = `${PATH}/${body.id}`
  expect((await t.send('PATCH', path, { name: 'Other' })).status).toBe(428)
  const changed = await t.send('PATCH', path, { type: 'hosts', hostIds: [bravo] }, { 'if-match': etag })
  expect([changed.status, changed.body.name, changed.body.config.tags]).toEqual([200, 'Rule', ['x']])
  expect((await t.send('DELETE', path, undefined, { 'if-match': etag })).status).toBe(412)
  expect((await t.send('DELETE', path, undefined, { 'if-match': changed.etag })).status).toBe(204)
  expect((await t.send('GET', PATH)).body).toEqual({ items: [], total: 0 })
})

test('new, moved and started VMs follow the rules', async () => {
  const first = await t.vm('web-1', { tags: ['web'], hostId: alpha, start: true })
  const rule = await t.send('POST', PATH, { name: 'Web servers', type: 'apart', strength: 'must', tags: ['web'] })
  expect(rule.body.state).toEqual({ vms: 1, problems: [] })

  // Something that makes bravo the fuller host.
  await t.vm('ballast', { hostId: bravo, memoryMiB: 8192, start: true })
  const second = await t.vm('web-2', { tags: ['web'] })
  expect((await t.stateOf(second)).hostName).toBe('bravo')
  await t.done(`/vms/${second}/actions/start`)
  const refused = await t.send('POST', `/vms/${second}/actions/migrate`, { live: true, hostId: alpha })
  expect([refused.status, refused.body.message]).toEqual([409, expect.stringContaining('the rule "Web servers"')])
  const third = await t.send('POST', '/vms', { name: 'web-3', tags: ['web'] })
  expect(third.body.message).toMatch(/No host is suitable for "web-3": alpha has "web-1", and the rule "Web servers"/)

  // Where it is, it cannot start: it moves first.
  await t.done(`/vms/${second}/actions/stop`)
  const fourth = await t.vm('web-4', { tags: ['web'], hostId: alpha })
  expect((await t.done(`/vms/${fourth}/actions/start`)).log).toContain('Moving to bravo')
  expect([(await t.stateOf(first)).hostName, (await t.stateOf(fourth)).hostName]).toEqual(['alpha', 'bravo'])
  await vi.waitFor(async () => expect((await t.stateOf(fourth)).power).toBe('running'), SOON)
  // Now both hosts have one.
  const nowhere = await t.send('POST', `/vms/${second}/actions/start`)
  expect([nowhere.status, nowhere.body.message]).toEqual([
    409,
    expect.stringMatching(/the rule "Web servers" keeps them apart/),
  ])
})

test('VMs that are created at the same time are kept apart', async () => {
  await t.send('POST', PATH, { name: 'Nodes', type: 'apart', strength: 'must', tags: ['node'] })
  const ids = await Promise.all(['node-1', 'node-2'].map(name => t.vm(name, { tags: ['node'] })))
  const states = await Promise.all(ids.map(id => t.stateOf(id)))
  expect(states.map(({ hostName }) => hostName).sort()).toEqual(['alpha', 'bravo'])
})
