import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'

vi.setConfig({ testTimeout: 180_000, hookTimeout: 300_000 })
const SUCCESS = { status: 'succeeded' }
const SOON = { timeout: 60_000 }
let directory: string
let alpha: SimulatedHost
let bravo: SimulatedHost

type Item = { id: string; name: string; parentId: string; config: { folderId: string }; state: { problem: string } }
const get = async (path: string) => (await alpha.api('GET', path)).body as Item
const create = async (path: string, body: object) => {
  const { status, body: created } = await alpha.api('POST', path, body)
  expect(status, JSON.stringify(created)).toBe(201)
  return (created as Item).id
}
const schedule = { every: 'day', time: '02:00' }
const places = () => Promise.all(['/vms/here', '/vms/there'].map(async path => (await get(path)).config.folderId))

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lqx-folders-'))
  alpha = await simulatedHost('alpha')
  bravo = await simulatedHost('bravo', { directory })
  expect(await alpha.run('POST', '/cluster/members', accessTo(bravo))).toMatchObject(SUCCESS)
  await bravo.caughtUp()
})
afterAll(async () => {
  await bravo.close()
  await alpha.close()
  await rm(directory, { recursive: true })
})

test('a folder is deleted with one request, which moves nothing while something selects it', async () => {
  const prod = await create('/folders', { name: 'Prod' })
  const shop = await create('/folders', { name: 'Shop', parentId: prod })
  const inner = await create('/folders', { name: 'Inner', parentId: shop })
  for (const [name, host] of Object.entries({ here: alpha, there: bravo })) {
    await host.caughtUp()
    expect(await host.run('POST', '/vms', { name, hostId: host.id, folderId: shop, disks: [] })).toMatchObject(SUCCESS)
  }
  await create('/schedules', { name: 'nightly', action: 'snapshot', schedule, folderIds: [shop] })
  const remove = () => alpha.api('DELETE', `/folders/${shop}?moveContents=true`)

  expect((await remove()).body).toMatchObject({
    code: 'in_use',
    message: expect.stringContaining('schedule "nightly"'),
  })
  await alpha.api('PATCH', '/schedules/nightly', { folderIds: [prod] })
  const namesake = await create('/folders', { name: 'inner', parentId: prod })
  expect((await remove()).body).toMatchObject({ code: 'name_taken' })
  expect([...(await places()), (await get(`/folders/${inner}`)).parentId]).toEqual([shop, shop, shop])

  await alpha.api('DELETE', `/folders/${namesake}`)
  expect(await remove()).toMatchObject({ status: 204 })
  expect([...(await places()), (await get(`/folders/${inner}`)).parentId]).toEqual([prod, prod, prod])
  expect((await get('/schedules/nightly')).state.problem).toBeNull()
})

test('a schedule that selects no VM, or has lost one, has a problem and an alert', async () => {
  const alerts = async () => (await alpha.deps.features.schedules.service.problems()).map(({ message }) => message)
  await alpha.api('PATCH', '/schedules/nightly', { folderIds: [], tags: ['prodution'] })
  expect(await alerts()).toEqual([expect.stringContaining('selects no VM')])
  await alpha.api('PATCH', '/schedules/nightly', { vmIds: ['here', 'there'] })
  expect(await alerts()).toEqual([])
  expect(await alpha.run('DELETE', '/vms/here')).toMatchObject(SUCCESS)
  await expect.poll(alerts, SOON).toEqual([expect.stringContaining('has been deleted')])
  await alpha.api('PATCH', '/schedules/nightly', { enabled: false })
  expect(await alerts()).toEqual([])
})
