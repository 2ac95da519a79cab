import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { Task } from '../../../core/tasks/task.schema.ts'
import { clusterWithPool, SOON } from '../../../testing/cluster-with-pool.ts'
import type { MigrationSettingsUpdate } from './settings.schema.ts'

/** At this bandwidth, a migration stays under way until the limit is lifted. */
const CRAWL = { bandwidthMiBPerSecond: 0.01 }

// Each test forms a cluster, and migrates several VMs.
vi.setConfig({ testTimeout: 180_000 })

let t: Awaited<ReturnType<typeof clusterWithPool>>
let [alpha, bravo, charlie] = ['', '', '']

beforeEach(async () => {
  t = await clusterWithPool(['alpha', 'bravo', 'charlie'])
  ;[alpha = '', bravo = '', charlie = ''] = t.hosts.map(({ id }) => id)
})
afterEach(() => t.close())

const limit = async (change: MigrationSettingsUpdate) =>
  expect((await t.send('PATCH', '/cluster/migration', change, { 'if-match': '*' })).status).toBe(200)
const tasks = async (): Promise<Task[]> => (await t.send('GET', '/tasks')).body.items
const open = async () => (await tasks()).filter(({ kind, endedAt }) => kind === 'vm.migrate' && endedAt === null)
const expectOpen = (...statuses: string[]) =>
  expect.poll(async () => (await open()).map(({ status }) => status).sort(), SOON).toEqual(statuses)
const untilIdle = () => expect.poll(async () => (await tasks()).filter(({ endedAt }) => !endedAt), SOON).toEqual([])
const migrate = async (id: string, body: object = {}) =>
  (await t.send('POST', `/vms/${id}/actions/migrate`, { live: true, ...body })).body
const running = (name: string, hostId = alpha, more = {}) => t.vm(name, { hostId, start: true, ...more })
const rule = async (type: string, strength: string, vmIds: string[], hostIds: string[] = []) =>
  expect(
    (await t.send('POST', '/cluster/placement-rules', { name: type, type, strength, vmIds, hostIds })).status,
  ).toBe(201)
const hostsOf = (...ids: string[]) => Promise.all(ids.map(async id => (await t.stateOf(id)).hostName))
const enter = (hostId: string, more = '') => `/hosts/${hostId}/actions/enter-maintenance?moveVms=true${more}`
const exit = (hostId: string) => `/hosts/${hostId}/actions/exit-maintenance`

test('an evacuation runs in parallel, keeps affinity rules, and is cancelled with its queue', async () => {
  const [a, b, c, d] = await Promise.all([running('a'), running('b'), running('c'), running('d')])
  await rule('apart', 'must', [a, c])
  await rule('together', 'must', [a, b])
  await limit({ ...CRAWL, maxOutgoing: 3 })
  const { taskId } = (await t.send('POST', enter(alpha))).body
  await expectOpen('pending', 'running', 'running', 'running')
  const queued = (await open()).find(({ status }) => status === 'pending')
  expect(queued?.log.at(-1)?.message).toBe('Queued: alpha has reached its limit of 3 outgoing migrations')
  await t.send('POST', `/tasks/${taskId}/actions/cancel`)
  await expect
    .poll(async () => (await tasks())[0], SOON)
    .toMatchObject({ kind: 'host.exit-maintenance', status: 'succeeded' })
  expect(await hostsOf(a, b, c, d)).toEqual(['alpha', 'alpha', 'alpha', 'alpha'])

  await t.send('POST', enter(alpha, '&maxShutdowns=0'))
  await expectOpen('pending', 'running', 'running', 'running')
  await limit({ bandwidthMiBPerSecond: 0 })
  await untilIdle()
  const [ofA, ofB, ofC] = await hostsOf(a, b, c)
  expect([ofA, ofC].sort()).toEqual(['bravo', 'charlie'])
  expect(ofB).toBe(ofA)
})

test('other hosts count the memory of a migration that is under way, for migrations and new VMs', async () => {
  const memoryMiB =
    Math.round(((await t.send('GET', `/hosts/${charlie}`)).body.state.memoryBytes / 2 ** 30) * 0.6) * 1024
  const [a, b] = [await running('a', alpha, { memoryMiB }), await running('b', bravo, { memoryMiB })]
  const { taskId } = await migrate(a, { ...CRAWL, hostId: charlie })
  await expect.poll(async () => (await open())[0]?.log.at(-1)?.message, SOON).toBe('Live migrating its memory')
  expect((await migrate(b, { hostId: charlie })).message).toMatch(/charlie has .* of memory free/)
  expect((await t.send('POST', '/vms', { name: 'new', memoryMiB })).body.message).toMatch(
    /charlie has .* of memory free/,
  )
  await t.send('POST', `/tasks/${taskId}/actions/cancel`)
  await untilIdle()
  for (const body of [{ maxOutgoing: 0 }, { maxIncoming: 1.5 }, { bandwidthMiBPerSecond: 0.001 }])
    expect((await t.send('PATCH', '/cluster/migration', body, { 'if-match': '*' })).status).toBe(400)
  // Its own limit replaces that of the cluster.
  await limit(CRAWL)
  await t.done(`/vms/${b}/actions/migrate`, { live: true, hostId: charlie, bandwidthMiBPerSecond: 0 })
})

test('an evacuation waits for a VM that is being migrated, and selects another host when one becomes unsuitable', async () => {
  const [a, b] = [await running('a'), await running('b')]
  await limit({ ...CRAWL, maxOutgoing: 1 })
  await migrate(a, { hostId: bravo })
  const { taskId } = (await t.send('POST', enter(alpha, '&maxShutdowns=0'))).body
  await expectOpen('pending', 'running')
  expect((await open()).map(({ title }) => title)).toContain('Migrate b to charlie')
  await rule('hosts', 'must', [b], [bravo])
  await limit({ bandwidthMiBPerSecond: 0 })
  await untilIdle()
  expect((await t.send('GET', `/tasks/${taskId}`)).body.status).toBe('succeeded')
  expect(await hostsOf(a, b)).toEqual(['bravo', 'bravo'])
})

test('VMs return after a maintenance, unless they were migrated or pinned since, or would be shut down', async () => {
  const [back, moved, pinned, off, tied] = await Promise.all([
    running('back'),
    t.vm('moved', { hostId: alpha }),
    t.vm('pinned', { hostId: alpha }),
    t.vm('off', { hostId: alpha }),
    running('tied', alpha, { disks: [{ sizeGiB: 1, poolId: t.poolId, bus: 'nvme' }] }),
  ])
  await t.done(enter(alpha, '&acceptLoss=uptime'))
  await untilIdle()
  // It ends up where the evacuation had put it.
  for (const hostId of (await t.stateOf(moved)).hostId === bravo ? [charlie, bravo] : [bravo, charlie]) {
    await t.done(`/vms/${moved}/actions/migrate`, { hostId })
    await untilIdle()
  }
  await rule('hosts', 'should', [pinned], [bravo, charlie])
  const { taskId } = (await t.send('POST', exit(alpha))).body
  await untilIdle()
  const { error, log }: Task = (await t.send('GET', `/tasks/${taskId}`)).body
  expect(error?.message).toContain('has exited maintenance mode, but "tied" could not be migrated back')
  expect(log.map(({ message }) => message).sort()).toEqual([
    '"back" was migrated back',
    '"off" was migrated back',
    '"pinned" stays where it is: The rule "hosts" keeps it on other hosts.',
    '"tied" was not migrated back: The state of its NVMe disks cannot be saved.',
  ])
  const isHome = (await hostsOf(back, off, moved, pinned, tied)).map(name => name === 'alpha')
  expect(isHome).toEqual([true, true, false, false, false])
  expect([(await t.stateOf(back)).power, (await t.stateOf(off)).power]).toEqual(['running', 'off'])
  expect((await t.send('GET', `/hosts/${alpha}`)).body.state.maintenance).toBe('off')
})
