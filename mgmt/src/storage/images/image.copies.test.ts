import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { type TestStorageOptions, testStorage, tinyIso } from '../../testing/storage.ts'
import type { ImagePeers } from './image.peers.ts'

const ISO = tinyIso()
const DIGEST = createHash('sha256').update(ISO).digest('hex')
const OTHER = newId()

/** A host beside another one, which has an ISO. `open` sends it. */
async function setUp(open: (signal: AbortSignal) => Partial<Awaited<ReturnType<ImagePeers['open']>>>, more = {}) {
  const opened: string[] = []
  const options: TestStorageOptions = {
    imagePeers: {
      hostName: () => 'bravo',
      async open(_hostId, imageId, signal) {
        opened.push(imageId)
        return { body: Readable.from([ISO]), sha256: () => DIGEST, ...open(signal) }
      },
    },
    ...more,
  }
  const t = await testStorage(options)
  const found = { kind: 'iso', format: 'iso', sizeBytes: ISO.length, virtualSizeBytes: ISO.length } as const
  const config = { poolId: newId(), description: '', uploadId: newId(), sha256: DIGEST, ...found }
  const { id } = await t.records.images.create({ name: 'tools.iso', config, phase: 'ready', hostId: OTHER })
  await expect.poll(() => t.storage.images.list().then(() => t.storage.describeImage(id))).toBeDefined()
  await expect.poll(() => t.storage.shownImage(id)).toBe(id)
  const caller = new AbortController()
  const bring = (signal = new AbortController().signal) =>
    t.storage.bringImage(id, { signal, log: () => {}, progress: () => {} })
  return { t, id, opened, caller, bring, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}
const nothingLeft = async ({ t }: Awaited<ReturnType<typeof setUp>>) => {
  expect([await t.pool.listImageIds(), await t.pool.listUploadIds()]).toEqual([[], []])
  expect(await t.records.images.list()).toHaveLength(1)
}

it('is copied from another host once, however many VMs wait for it, and stays one image', async () => {
  await using s = await setUp(() => ({}))
  const [one, two] = await Promise.all([s.bring(), s.bring()])
  expect([one, s.opened]).toEqual([two, [s.id]])
  expect(await s.bring()).toBe(one)
  const { path, name } = await s.t.storage.imageForVm(s.id)
  expect([await readFile(path), name.startsWith('tools.iso-')]).toEqual([ISO, true])
  expect([s.t.storage.shownImage(one ?? ''), s.t.storage.imageHere(s.id)]).toEqual([s.id, one])
  // The other host lists it.
  expect(await s.t.storage.images.list()).toEqual([])
  const { poolIds } = s.t.storage.images.view(await s.t.storage.images.get(s.id)).state
  expect(poolIds?.at(-1)).toBe(s.t.storage.pools.localId())
})

it('is an image of its own when the original is gone with its host', async () => {
  await using s = await setUp(() => ({}))
  const here = await s.bring()
  await s.t.records.images.delete(s.id, undefined, { ofAnyHost: true })
  await expect.poll(async () => (await s.t.storage.images.list()).map(({ id }) => id)).toEqual([here])
  expect(s.t.storage.shownImage(here)).toBe(here)
})

it('is deleted with the original, but not from the drive of a VM', async () => {
  await using s = await setUp(() => ({}))
  const here = await s.bring()
  s.t.used.set(here, [{ kind: 'vms', id: newId(), name: 'web' }])
  await s.t.records.images.update(here, { phase: 'deleting' })
  await expect.poll(() => s.t.storage.imageHere(s.id)).toBe(s.id)
  await s.t.storage.collectGarbage()
  expect(await s.t.pool.listImageIds()).toEqual([here])
  s.t.used.clear()
  await s.t.storage.collectGarbage()
  await nothingLeft(s)
})

it.each([
  ['differs', () => ({ sha256: () => 'ab' }), 'differs from the original'],
  ['is cut off', () => ({ body: Readable.from([ISO.subarray(5)]) }), 'was interrupted'],
])('is not used when it %s, and leaves nothing behind', async (_, open, message) => {
  await using s = await setUp(open)
  await expect(s.bring()).rejects.toThrow(message)
  await nothingLeft(s)
})

it('is refused before a byte is sent when there is no space', async () => {
  await using s = await setUp(() => ({}), { capacityBytes: 10_000 })
  await expect(s.bring()).rejects.toMatchObject({ code: 'no_space' })
  expect(s.opened).toEqual([])
})

it('leaves nothing behind when it is cancelled', async () => {
  await using s = await setUp(signal => {
    const silent = new Readable({ read() {} })
    signal.addEventListener('abort', () => silent.destroy(new Error('aborted')))
    return { body: silent }
  })
  const bringing = s.bring(s.caller.signal)
  await expect.poll(() => s.opened.length).toBe(1)
  s.caller.abort(new Error('cancelled'))
  await expect(bringing).rejects.toThrow('cancelled')
  await nothingLeft(s)
})

it('leaves nothing behind when the connection breaks before the first byte is read', async () => {
  await using s = await setUp(() => ({ body: new Readable({ read() {} }).destroy(new Error('connection reset')) }))
  await expect(s.bring()).rejects.toThrow('The connection between the hosts was interrupted')
  await nothingLeft(s)
})
