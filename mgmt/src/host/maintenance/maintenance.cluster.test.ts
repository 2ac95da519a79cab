import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { clusterWithPool, SOON } from '../../testing/cluster-with-pool.ts'

let t: Awaited<ReturnType<typeof clusterWithPool>>
let [alpha, bravo] = ['', '']

beforeAll(async () => {
  t = await clusterWithPool(['alpha', 'bravo'])
  ;[alpha = '', bravo = ''] = t.hosts.map(({ id }) => id)
}, 60_000)
afterAll(() => t.close())

test('running VMs move away before a maintenance, and it is said before which cannot', async () => {
  const web = await t.vm('web', { hostId: alpha, start: true })
  const db = await t.vm('db', { hostId: alpha, start: true, disks: [{ sizeGiB: 1 }] })
  const path = `/hosts/${alpha}`
  const preview = async () => (await t.send('GET', `${path}/maintenance`)).body
  const stays = {
    id: db,
    name: 'db',
    outcome: 'stays',
    hostName: null,
    poolName: null,
    localDiskBytes: expect.any(Number),
    obstacles: [expect.objectContaining({ code: 'local_disk', remedy: 'move-disks' })],
  }
  expect(await preview()).toEqual({
    phase: 'off',
    shutdowns: 1,
    vms: expect.arrayContaining([
      { id: web, name: 'web', outcome: 'moves', hostName: 'bravo', reason: null, localDiskBytes: null, poolName: null },
      { ...stays, reason: 'Its disks are on local storage of this host.' },
    ]),
  })
  const refused = (await t.send('POST', `${path}/actions/enter-maintenance`)).body
  expect(refused).toMatchObject({ code: 'would_lose', details: { losses: [{ kind: 'uptime', resource: { id: db } }] } })
  const { log } = await t.done(`${path}/actions/enter-maintenance?acceptLoss=${refused.details.ticket}`)
  expect(log).toContain('"web" is now running on bravo')
  expect(log).toMatch(/"db" .*only its host has the volume/)
  expect(await t.stateOf(web)).toMatchObject({ hostName: 'bravo', power: 'running' })
  expect(await preview()).toMatchObject({ phase: 'on', vms: [stays] })

  // Nothing new is placed there, although it is empty.
  await vi.waitFor(async () => expect((await t.stateOf(db)).power).toBe('off'), SOON)
  expect((await t.stateOf(await t.vm('new'))).hostName).toBe('bravo')
  const named = await t.send('POST', '/vms', { name: 'named', hostId: alpha })
  expect(named.body.message).toContain('alpha is in maintenance mode')

  await t.done(`${path}/actions/exit-maintenance?returnVms=false`)
  expect([(await t.stateOf(db)).power, (await t.stateOf(web)).hostName]).toEqual(['running', 'bravo'])
  expect((await t.send('GET', `/hosts/${bravo}/maintenance`)).body.vms.length).toBeGreaterThan(0)
})

const path = () => `/hosts/${alpha}`

test('no more VMs are shut down than agreed, and a paused one counts', async () => {
  const paused = await t.vm('paused', { hostId: alpha, start: true, disks: [{ sizeGiB: 1 }] })
  await t.done(`/vms/${paused}/actions/pause`)
  expect((await t.send('GET', `${path()}/maintenance`)).body.shutdowns).toBe(2)
  const { taskId } = (await t.send('POST', `${path()}/actions/enter-maintenance?moveVms=true&maxShutdowns=1`)).body
  const task = async () => (await t.send('GET', `/tasks/${taskId}`)).body
  await expect.poll(async () => (await task()).error?.message, SOON).toMatch(/than the 1 you confirmed: .*paused/)
  const isTakenBack = async () => (await t.send('GET', '/tasks')).body.items[0]
  await expect.poll(isTakenBack, SOON).toMatchObject({ kind: 'host.exit-maintenance', status: 'succeeded' })
  expect((await t.send('GET', path())).body.state).toMatchObject({ maintenance: 'off', vms: { running: 2 } })
})

test('local disks are copied on request, as the preview says, but not those of VMs that are off', async () => {
  const off = await t.vm('off', { hostId: alpha, disks: [{ sizeGiB: 1 }] })
  const { shutdowns, vms } = (await t.send('GET', `${path()}/maintenance?copyDisks=true`)).body
  const target = { hostName: 'bravo', poolName: expect.stringMatching(/^local/) }
  expect(shutdowns).toBe(1)
  expect(vms).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ name: 'db', outcome: 'moves', ...target }),
      expect.objectContaining({ name: 'paused', outcome: 'restarts', reason: 'It is paused.', ...target }),
    ]),
  )
  const { log } = await t.done(`${path()}/actions/enter-maintenance?moveVms=true&copyDisks=true&maxShutdowns=1`)
  expect(log).toContain('"db" is now running on bravo')
  for (const { id } of vms)
    await expect.poll(() => t.stateOf(id), SOON).toMatchObject({ hostName: 'bravo', power: 'running' })
  expect((await t.stateOf(off)).hostName).toBe('alpha')
})
