import { expect, test } from 'vitest'
import type { StoredJob } from '../../backups/backup.kind.ts'
import { jobProblems } from '../../backups/problems.rules.ts'
import { newId } from '../../core/lib/id.ts'
import { folderPath, withDescendants, withParents } from '../../model/folders/folder.rules.ts'
import { BY, testVms, wanted } from '../../testing/vms.ts'

const node = (id: string, parentId: string | null = null) => ({ id, parentId, name: id.toUpperCase() })

test('a folder has a path, also when its parents were deleted', () => {
  const folders = [node('a'), node('b', 'a'), node('c', 'b'), node('lost', 'gone'), node('x', 'y'), node('y', 'x')]
  expect([folderPath(folders, 'c'), folderPath(folders, 'lost'), folderPath(folders, null)]).toEqual([
    'A / B / C',
    'LOST',
    '',
  ])
  expect(withParents(folders, 'x').map(({ id }) => id)).toEqual(['x', 'y'])
  expect([...withDescendants(folders, 'a')]).toEqual(['a', 'b', 'c'])
  expect([...withDescendants(folders, 'x')]).toEqual(['x', 'y'])
})

test('folders are created, renamed, moved and deleted, and stay a tree', async () => {
  await using t = await testVms()
  const { folders } = t.service
  const customers = await folders.create({ name: 'Customers', parentId: null })
  const acme = await folders.create({ name: 'ACME & Söhne', parentId: customers.id })
  await expect(folders.create({ name: 'customers', parentId: null })).rejects.toMatchObject({ code: 'name_taken' })
  await expect(folders.create({ name: 'x', parentId: newId() })).rejects.toMatchObject({ code: 'invalid_request' })
  await folders.create({ name: 'Archive', parentId: acme.id })

  await expect(folders.update(customers, { parentId: acme.id })).rejects.toMatchObject({ code: 'illegal_state' })
  await expect(folders.update(acme, { parentId: acme.id })).rejects.toMatchObject({ code: 'illegal_state' })
  await expect(folders.store.delete(customers.id)).rejects.toMatchObject({ code: 'in_use' })
  const moved = await folders.update(acme, { name: 'ACME', parentId: null })
  expect(moved).toMatchObject({ name: 'ACME', config: { parentId: null } })
  await expect(folders.update(acme, { name: 'Late' })).rejects.toMatchObject({ code: 'etag_mismatch' })
  await folders.store.delete(customers.id)
  expect((await folders.list()).map(({ name }) => name)).toEqual(['ACME', 'Archive'])
})

test('two folders that are moved into each other at the same time do not disappear', async () => {
  await using t = await testVms()
  const { folders } = t.service
  const [a, b] = [
    await folders.create({ name: 'a', parentId: null }),
    await folders.create({ name: 'b', parentId: null }),
  ]
  const moves = [folders.update(a, { parentId: b.id }), folders.update(b, { parentId: a.id })]
  const ended = (await Promise.allSettled(moves)).map(({ status }) => status)
  expect(ended.toSorted()).toEqual(['fulfilled', 'rejected'])
})

test('a folder that contains a VM cannot be deleted before the VM is moved', async () => {
  await using t = await testVms()
  const { folders } = t.service
  const folder = await folders.create({ name: 'Shop', parentId: null })
  await expect(t.service.create(wanted({ folderId: newId() }), BY)).rejects.toMatchObject({ code: 'invalid_request' })
  const id = await t.make({ folderId: folder.id })
  await t.ended(t.service.power(id, 'start', BY))
  await expect(folders.store.delete(folder.id)).rejects.toMatchObject({ code: 'in_use', details: { vms: 1 } })
  const { vm, revision } = t.service.get(id)
  expect(vm.config.folderId).toBe(folder.id)
  await t.service.update(id, { folderId: null }, revision)
  await folders.store.delete(folder.id)
  expect(t.service.get(id).vm).toMatchObject({ config: { folderId: null }, state: { power: 'running' } })
})

test.each([
  [{ folderIds: ['a'] }, []],
  [{ allVms: true, folderIds: ['gone'] }, []],
  [{ folderIds: ['gone'], enabled: false }, []],
  [{ tags: ['prodution'] }, ['Backup job nightly backs up nothing']],
  [{ folderIds: ['a', 'gone'] }, ['Backup job nightly has lost a part of its selection']],
  [{ vmIds: ['web', 'gone'] }, ['Backup job nightly has lost a part of its selection']],
])('a backup job with %j raises %j', (selection, titles) => {
  const createdAt = new Date().toISOString()
  const empty = { allVms: false, vmIds: [], tags: [], folderIds: [], excludedVmIds: [] }
  const config = { ...empty, enabled: true, schedule: { every: 'day', time: '02:00', timeZone: 'UTC' }, ...selection }
  const job = { id: 'job', name: 'nightly', createdAt, config } as unknown as StoredJob
  const vms = [{ id: 'web', name: 'web', hostId: 'here', createdAt, config: { tags: [], folderId: 'a' } }]
  const problems = jobProblems(job, { vms, folders: [node('a')], attempts: new Map() }, Date.now())
  expect(problems.map(({ title }) => title)).toEqual(titles)
})
