import { copyFile, mkdir, readdir, readlink, rm, symlink, utimes, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { Readable } from 'node:stream'
import { expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { testStorage, tinyIso } from '../../testing/storage.ts'
import { readSimDisk, writeSimDisk } from '../driver/layer.sim.ts'
import { scratchFiles } from '../uploads/upload.scratch.ts'

const MIB = 1024 * 1024
const never = new AbortController().signal
const task = { progress: () => {}, signal: never }

/** A volume with a snapshot, which contains 1; the volume contains 2. */
async function withSnapshot() {
  const t = await testStorage()
  const make = async (name: string) => {
    const input = { name, sizeBytes: MIB, imageId: null, description: '' }
    const made = await t.storage.volumes.create(input, { name: 'tester' })
    await t.core.tasks.wait(made.task.id)
    return made.volumeId
  }
  const id = await make('data')
  const { layers } = t.storage
  const { path, format } = await t.storage.volumeForVm(id)
  const first = { path, format }
  await writeSimDisk(path, 1)
  const second = await layers.nextFile(id)
  await layers.add(id, first, second)
  await layers.use(id, second)
  await writeSimDisk(second.path, 2)
  const directory = join(t.root, 'volumes')
  const link = join(directory, `${id}.qcow2`)
  const names = async () => (await readdir(directory)).sort()
  const contentOf = async (storage: typeof t.storage, volumeId = id) =>
    await readSimDisk((await storage.volumeForVm(volumeId)).path)
  return { t, id, first, second, layers, directory, link, names, contentOf }
}

it('a volume that was copied without its link is recovered with its newest file, and gets the link again', async () => {
  const { t, id, first, second, link, names, contentOf } = await withSnapshot()
  await using _ = t
  const before = await names()
  await rm(link)
  await t.records.volumes.delete(id)
  // Copied last, as by tools that do not preserve modification times.
  await utimes(first.path, new Date(), new Date(Date.now() + 60_000))
  const storage = await t.restart()
  expect(await names()).toEqual(before)
  expect(await readlink(link)).toBe(basename(second.path))
  expect((await storage.volumes.get(id)).config).toMatchObject({ file: second, sizeBytes: MIB })
  expect(await contentOf(storage)).toBe(2)
  await storage.close()
})

it('a volume with a record only gets its link again, or its file when the record does not name it', async () => {
  const { t, id, second, link, contentOf } = await withSnapshot()
  await using _ = t
  await rm(link)
  const again = await t.restart()
  expect(await readlink(link)).toBe(basename(second.path))
  await again.close()
  await rm(link)
  await t.records.volumes.update(id, ({ config: { file: _, ...config } }) => ({ config }))
  const third = await t.restart()
  expect(await readlink(link)).toBe(basename(second.path))
  expect(await contentOf(third)).toBe(2)
  await third.close()
})

it('a volume that was copied by a tool that follows links is usable and complete', async () => {
  const { t, id, second, link, names, contentOf } = await withSnapshot()
  await using _ = t
  await rm(link)
  await copyFile(second.path, link)
  await t.records.volumes.delete(id)
  const storage = await t.restart()
  expect(await contentOf(storage)).toBe(2)
  await storage.layers.ensurePermanentName(id)
  expect(await contentOf(storage)).toBe(2)
  expect(await names()).toHaveLength(4)
  await storage.close()
})

it('a volume with a missing file stays as it is, and a task names the file', async () => {
  const { t, id, first, second, link } = await withSnapshot()
  await using _ = t
  await rm(link)
  await rm(first.path)
  await t.records.volumes.delete(id)
  const storage = await t.restart()
  expect(await storage.volumes.list({})).toEqual([])
  expect(await readdir(join(t.root, 'volumes'))).toEqual([basename(second.path)])
  const { items } = t.core.tasks.list({ limit: 1 })
  expect(items[0]).toMatchObject({ kind: 'volume.take-in', status: 'failed' })
  expect(JSON.stringify(items[0]?.log)).toContain(first.path)
  await storage.close()
})

it('the original of linked clones is a part of them, and never becomes a volume that can be written to', async () => {
  const { t, id, first, second, layers, link, names } = await withSnapshot()
  await using _ = t
  const owner = { kind: 'vms', id: newId(), name: 'clone' } as const
  const clone = await layers.clone({ volumeId: id, file: first }, { name: 'clone', owner, linked: true }, task)
  for (const path of [link, second.path]) await rm(path)
  await t.records.volumes.delete(id)
  const before = await names()
  const storage = await t.restart()
  expect((await storage.volumes.list({})).map(volume => volume.id)).toEqual([clone.id])
  expect(await names()).toEqual(before)
  await storage.close()
})

it('a pool that was mounted elsewhere keeps its chains, and originals of clones are never written to', async () => {
  const { t, id, first, second, layers, link, contentOf } = await withSnapshot()
  await using _ = t
  const owner = { kind: 'vms', id: newId(), name: 'clone' } as const
  const clone = await layers.clone({ volumeId: id, file: first }, { name: 'clone', owner, linked: true }, task)
  const { path, format } = await t.storage.volumeForVm(clone.id)
  const former = `/run/limiquantix-pools/${newId()}/volumes/${basename(first.path)}`
  await t.pool.layers.renameBase({ path, format }, { ...first, path: former })
  for (const each of [link, second.path]) await rm(each)
  for (const each of [id, clone.id]) await t.records.volumes.delete(each)
  const storage = await t.restart()
  expect((await storage.volumes.list({})).map(volume => volume.id)).toEqual([clone.id])
  expect(await contentOf(storage, clone.id)).toBe(1)
  await storage.close()
})

it('a directory among the volumes is ignored', async () => {
  const { t, id, link, directory, contentOf } = await withSnapshot()
  await using _ = t
  await mkdir(join(directory, 'old'))
  await rm(link)
  await t.records.volumes.delete(id)
  const storage = await t.restart()
  expect(await contentOf(storage)).toBe(2)
  await storage.close()
})

it('scratch files of an earlier service are removed, all other files are kept', async () => {
  await using t = await testStorage()
  const poolId = t.storage.pools.localId()
  const scratch = await scratchFiles({ core: t.core, pools: t.storage.pools }).create(poolId)
  const unknown = newId()
  for (const id of [scratch, unknown]) await writeFile(join(t.root, 'uploads', `${id}.part`), 'x')
  await writeFile(join(t.root, 'uploads', 'notes.txt'), 'x')
  const storage = await t.restart()
  expect((await readdir(join(t.root, 'uploads'))).sort()).toEqual([`${unknown}.part`, 'notes.txt'].sort())
  expect((await storage.uploads.list()).map(({ id }) => id)).toEqual([unknown])
  await storage.close()
})

it('files and links that were not renamed yet are removed from volumes of this host alone', async () => {
  const { t, id, second, directory, names, contentOf } = await withSnapshot()
  await using _ = t
  const before = await names()
  const unknown = `${newId()}.qcow2.new`
  await writeFile(join(directory, unknown), 'x')
  await symlink(basename(second.path), join(directory, `${id}.qcow2.new`))
  await copyFile(second.path, join(directory, `${id}.3.qcow2.new`))
  const storage = await t.restart()
  expect(await names()).toEqual([...before, unknown].sort())
  expect(await contentOf(storage)).toBe(2)
  await storage.close()
})

it('an upload that has become an image does not come back when the service ended before it was deleted', async () => {
  await using t = await testStorage()
  const content = tinyIso()
  const { id } = await t.storage.uploads.announce({ name: 'debian', sizeBytes: content.length, description: '' })
  await t.storage.uploads.append(id, 0, content.length, Readable.from([content]))
  const upload = await t.records.uploads.require(id)
  const { task } = await t.storage.uploads.complete(id, { name: 'tester' })
  expect((await t.core.tasks.wait(task.id)).error).toBeNull()
  await t.records.uploads.create(upload)
  await writeFile(join(t.root, 'uploads', `${id}.part`), content)
  const storage = await t.restart()
  expect(await storage.uploads.list()).toEqual([])
  expect((await storage.images.list()).map(({ name }) => name)).toEqual(['debian'])
  await storage.close()
})

it('a volume never continues in an older file because its newest is missing', async () => {
  const { t, id, second, link } = await withSnapshot()
  await using _ = t
  await rm(second.path)
  const again = await t.restart()
  expect((await again.volumes.get(id)).config.file).toEqual(second)
  await expect(again.refuseIncomplete(id, undefined)).rejects.toThrow(second.path)
  await again.close()

  // The link still names it, when the record does not or is lost.
  await t.records.volumes.update(id, ({ config: { file: _, ...config } }) => ({ config }))
  const third = await t.restart()
  expect((await third.volumes.get(id)).config.file).toBeUndefined()
  await third.close()
  await t.records.volumes.delete(id)
  const fourth = await t.restart()
  expect(await fourth.volumes.list({})).toEqual([])
  const { items } = t.core.tasks.list({ limit: 1 })
  expect(JSON.stringify(items[0]?.log)).toContain(second.path)
  expect(await readlink(link)).toBe(basename(second.path))
  await fourth.close()
})
