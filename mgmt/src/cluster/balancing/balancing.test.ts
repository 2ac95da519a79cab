import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import type { Task } from '../../core/tasks/task.schema.ts'
import { clusterWithPool, SOON } from '../../testing/cluster-with-pool.ts'
import type { Balancing } from './balancing.schema.ts'

const PATH = '/cluster/balancing'
let t: Awaited<ReturnType<typeof clusterWithPool>>
let [alpha, bravo] = ['', '']

beforeAll(async () => {
  t = await clusterWithPool(['alpha', 'bravo'])
  ;[alpha = '', bravo = ''] = t.hosts.map(({ id }) => id)
}, 60_000)
afterAll(() => t.close())

const current = async (): Promise<Balancing> => (await t.send('GET', PATH)).body
const set = async (body: object) => {
  const { etag } = await t.send('GET', PATH)
  expect(await t.send('PATCH', PATH, body, { 'if-match': etag })).toMatchObject({ status: 200, body: { config: body } })
}
const pair = async (tag: string) =>
  [await t.vm(`${tag}-1`, { tags: [tag], hostId: alpha, start: true })].concat(
    await t.vm(`${tag}-2`, { tags: [tag], hostId: alpha, start: true }),
  )
const keepApart = async (tag: string) =>
  expect((await t.send('POST', '/cluster/placement-rules', { name: tag, type: 'apart', tags: [tag] })).status).toBe(201)
const hostsOf = async (ids: string[]) => (await Promise.all(ids.map(t.stateOf))).map(({ hostName }) => hostName).sort()

test('recommended moves are shown with the reason, and carried out on request', async () => {
  expect((await current()).config).toEqual({ mode: 'off', threshold: 'clear' })
  expect((await t.send('PATCH', PATH, { mode: 'recommend' })).status).toBe(428)
  expect((await t.send('POST', `${PATH}/actions/apply`, {})).status).toBe(409)
  const web = await pair('web')
  await keepApart('web')
  await set({ mode: 'recommend' })
  const shown = async () => (await current()).state.recommendations
  await vi.waitFor(async () => expect(await shown()).toHaveLength(1), SOON)
  const [first] = await shown()
  expect(first).toMatchObject({ fromName: 'alpha', toName: 'bravo', reason: expect.stringContaining('rule "web"') })
  expect((await current()).state.plannerName).toBe(alpha < bravo ? 'alpha' : 'bravo')
  expect(await hostsOf(web)).toEqual(['alpha', 'alpha'])

  const { log } = await t.done(`${PATH}/actions/apply`, { vmIds: [first?.vmId] })
  expect(log).toContain('This resolves a violation of the rule "web".')
  expect(await hostsOf(web)).toEqual(['alpha', 'bravo'])
  expect(await shown()).toEqual([])
}, 90_000)

test('automatic moves are tasks with the reason, and leave out VMs that cannot move', async () => {
  const db = await pair('db')
  const stuck = [
    await t.vm('local-1', { tags: ['local'], hostId: alpha, disks: [{ sizeGiB: 1 }], start: true }),
    await t.vm('local-2', { tags: ['local'], hostId: alpha, disks: [{ sizeGiB: 1 }], start: true }),
  ]
  await keepApart('local')
  await keepApart('db')
  await set({ mode: 'automatic' })
  await vi.waitFor(async () => expect(await hostsOf(db)).toEqual(['alpha', 'bravo']), SOON)
  expect(await hostsOf(stuck)).toEqual(['alpha', 'alpha'])
  const tasks: Task[] = (await t.send('GET', '/tasks')).body.items
  const move = tasks.find(({ kind, title }) => kind === 'vm.migrate' && title.startsWith('Migrate db-'))
  expect(move?.log.map(({ message }) => message)).toContain('This resolves a violation of the rule "db".')
  expect(tasks.find(({ kind }) => kind === 'cluster.balance')?.requestor).toBe('system')
  await set({ mode: 'off' })
  expect((await current()).state).toMatchObject({ plannerName: null, recommendations: [] })
}, 90_000)

test('another host plans when the first one is lost', async () => {
  const [planner] = [alpha, bravo].sort()
  const other = t.hosts.find(({ id }) => id !== planner)
  await set({ mode: 'recommend' })
  const headers = (await other?.token('administrator')) ?? {}
  const name = async () => (await other?.send('GET', `/api/v1${PATH}`, headers))?.json().state.plannerName
  expect(await name()).not.toBe(other?.name)
  await t.hosts.find(({ id }) => id === planner)?.cutOff()
  await vi.waitFor(async () => expect(await name()).toBe(other?.name), SOON)
}, 90_000)
