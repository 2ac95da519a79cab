import { existsSync } from 'node:fs'
import { Readable } from 'node:stream'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Image } from '../../storage/storage.schema.ts'
import { type TestHost, testCluster } from '../../testing/cluster.ts'
import { tinyIso } from '../../testing/storage.ts'

let cluster: Awaited<ReturnType<typeof testCluster>>
let [alpha, bravo]: TestHost[] = []
let headers: { authorization: string }
beforeAll(async () => {
  cluster = await testCluster(['alpha', 'bravo'])
  ;[alpha, bravo] = cluster.hosts
  headers = (await alpha?.token('administrator')) ?? expect.fail('there is no host')
}, 60_000)
afterAll(() => cluster.close())

const storageOf = (host: TestHost | undefined) => host?.deps.features.storage.service ?? expect.fail('no host')
const send = async (method: 'GET' | 'POST' | 'PATCH' | 'DELETE', path: string, body?: object, more = {}) => {
  const response = await alpha?.send(method, `/api/v1/${path}`, { ...headers, ...more }, body)
  const location = response?.headers.location
  return { status: response?.statusCode, body: response?.body ? response.json() : undefined, location }
}
/** Of a task on any host. */
const ended = async ({ taskId }: { taskId: string }) => {
  const task = async () => (await send('GET', `tasks/${taskId}`)).body
  await expect.poll(async () => (await task()).endedAt).not.toBeNull()
  return await task()
}
async function uploadToAlpha(name: string): Promise<string> {
  const { uploads } = storageOf(alpha)
  const iso = tinyIso()
  const { id } = await uploads.announce({ name, kind: 'iso', sizeBytes: iso.length, description: '' })
  await uploads.append(id, 0, iso.length, Readable.from([iso]))
  const { task, imageId } = await uploads.complete(id, { name: 'tester' })
  await alpha?.deps.core.tasks.wait(task.id)
  return imageId
}
const imagesNamed = async (name: string): Promise<Image[]> =>
  (await send('GET', 'images?limit=1000')).body.items.filter((each: Image) => each.name.startsWith(name))

it('an ISO of one host is used by a VM on another one, and is one image', async () => {
  const first = await uploadToAlpha('first.iso')
  const wanted = { name: 'far', hostId: bravo?.id, cdromImageId: first, disks: [], nics: [] }
  const { body } = await send('POST', 'vms', wanted)
  expect(await ended(body)).toMatchObject({ status: 'succeeded', error: null })
  const vm = `vms/${body.resourceId}`
  expect((await send('GET', vm)).body).toMatchObject({ config: { cdromImageId: first }, state: { hostName: 'bravo' } })
  const { path } = await storageOf(bravo).imageForVm(first)
  expect(existsSync(path)).toBe(true)
  const listed = () => imagesNamed('first')
  await expect.poll(async () => (await listed()).map(({ state }) => state.poolIds?.length)).toEqual([2])
  await expect.poll(async () => (await listed())[0]?.state.usedBy.map(({ name }) => name)).toEqual(['far'])
  const there = async () => {
    const items: Image[] = (await bravo?.send('GET', '/api/v1/images?limit=1000', headers))?.json().items
    const state = items.find(({ id }) => id === first)?.state
    return [state?.poolIds?.length, state?.usedBy.length]
  }
  await expect.poll(there).toEqual([2, 1])

  // Another one is copied when it is put into the drive, while the VM can be used.
  const second = await uploadToAlpha('second.iso')
  const change = await send('PATCH', vm, { cdromImageId: second, description: 'new' }, { 'if-match': '*' })
  expect([change.status, change.body.config]).toMatchObject([200, { cdromImageId: first, description: 'new' }])
  expect(await ended({ taskId: change.location?.split('/').at(-1) ?? '' })).toMatchObject({ error: null })
  expect((await send('GET', vm)).body.config.cdromImageId).toBe(second)
  expect((await send('DELETE', `images/${second}`, undefined, { 'if-match': '*' })).body.code).toBe('in_use')

  expect((await send('DELETE', `images/${first}`, undefined, { 'if-match': '*' })).status).toBe(204)
  await storageOf(bravo).collectGarbage()
  await expect.poll(() => existsSync(path)).toBe(false)
  await expect.poll(listed).toEqual([])
}, 60_000)

it.each([
  ['off', {}],
  ['running', { live: true }],
])(
  'is copied to the host that a VM moves to, which is %s',
  async (power, how) => {
    const cdromImageId = await uploadToAlpha(`${power}.iso`)
    const wanted = { name: power, hostId: alpha?.id, cdromImageId, disks: [], nics: [], start: power === 'running' }
    const { body } = await send('POST', 'vms', wanted)
    expect(await ended(body)).toMatchObject({ error: null })
    const vm = `vms/${body.resourceId}`
    expect(await ended((await send('POST', `${vm}/actions/migrate`, how)).body)).toMatchObject({ error: null })
    const state = { hostName: 'bravo', power, problem: null }
    expect((await send('GET', vm)).body).toMatchObject({ config: { cdromImageId }, state })
    expect(existsSync((await storageOf(bravo).imageForVm(cdromImageId)).path)).toBe(true)
  },
  60_000,
)

it('is copied to a shared pool on request, and deleted there alone', async () => {
  const id = await uploadToAlpha('third.iso')
  const source = { type: 'nfs', server: 'nas.example', path: '/srv/images' }
  const { body } = await send('POST', 'pools', { name: 'nas', source })
  expect(await ended(body)).toMatchObject({ error: null })
  const poolId: string = body.resourceId
  expect(await ended((await send('POST', `images/${id}/actions/copy`, { poolId })).body)).toMatchObject({ error: null })
  await expect
    .poll(async () => (await imagesNamed('third')).map(({ state }) => state.poolIds?.at(-1)))
    .toEqual([poolId])
  expect((await send('POST', `images/${id}/actions/copy`, { poolId })).status).toBe(409)
  expect((await send('POST', `images/${id}/actions/remove-copy`, { poolId })).status).toBe(204)
  await expect.poll(async () => (await imagesNamed('third')).map(({ state }) => state.poolIds?.length)).toEqual([1])
}, 60_000)
