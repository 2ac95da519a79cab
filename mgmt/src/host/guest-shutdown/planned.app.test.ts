import { afterAll, beforeAll, expect, test } from 'vitest'
import { clusterWithPool, SOON } from '../../testing/cluster-with-pool.ts'

let t: Awaited<ReturnType<typeof clusterWithPool>>
let host = ''
let vms: string[] = []

beforeAll(async () => {
  t = await clusterWithPool(['alpha'])
  host = `/hosts/${t.hosts[0]?.id}`
  vms = [await t.vm('web', { start: true }), await t.vm('db-ignores-shutdown', { start: true })]
  await t.send('PUT', `${host}/guest-shutdown`, { timeoutSeconds: 10 }, { 'if-match': '*' })
}, 60_000)
afterAll(() => t.close())

const LONG = { ...SOON, timeout: 40_000 }
const powers = () => Promise.all(vms.map(async id => (await t.stateOf(id)).power))
const isIdle = async () =>
  (await t.send('GET', '/tasks')).body.items.every((task: { endedAt: unknown }) => task.endedAt)

async function ended(path: string, body?: object) {
  const { taskId } = (await t.send('POST', `${host}/actions/${path}`, body)).body
  const task = async () => (await t.send('GET', `/tasks/${taskId}`)).body
  await expect.poll(async () => (await task()).endedAt, LONG).toBeTruthy()
  return await task()
}

test('a standalone host says which VMs maintenance mode would shut down', async () => {
  const { body } = await t.send('POST', `${host}/actions/enter-maintenance`)
  expect(body).toMatchObject({ code: 'would_lose', message: expect.stringContaining('acceptLoss=uptime') })
  expect(body.details.total).toBe(2)
})

test.each([
  ['enter-maintenance?acceptLoss=uptime', undefined],
  ['reboot', { confirmName: 'alpha' }],
])(
  '%s fails for a guest that does not shut down, and all VMs run afterwards',
  { timeout: 90_000 },
  async (...request) => {
    expect((await ended(request[0], request[1])).error.message).toContain(
      'did not shut down in time: db-ignores-shutdown.',
    )
    await expect.poll(powers, SOON).toEqual(['running', 'running'])
    await expect.poll(isIdle, SOON).toBe(true)
    expect((await t.send('GET', host)).body.state).toMatchObject({ status: 'online', maintenance: 'off' })
  },
)

test('force stops it', { timeout: 90_000 }, async () => {
  expect((await ended('enter-maintenance?moveVms=false&force=true')).error).toBeNull()
  expect(await powers()).toEqual(['off', 'off'])
})
