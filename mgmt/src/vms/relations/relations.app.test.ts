import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { testApp } from '../../testing/app.ts'

let app: Awaited<ReturnType<typeof testApp>>
let headers: Record<string, string>

const send = (method: 'GET' | 'POST' | 'DELETE', path: string, payload?: object) =>
  app.send(method, `/api/v1/${path}`, headers, payload).then(response => response.json())
const ended = async (response: { taskId: string }) => {
  expect(response).toHaveProperty('taskId')
  expect(await app.deps.core.tasks.wait(response.taskId)).toMatchObject({ status: 'succeeded' })
}
const run = async (...request: Parameters<typeof send>) => await ended(await send(...request))
const vms = (...names: string[]) => names.map(name => ({ kind: 'vms', name }))

async function templateWithClones(name: string) {
  await run('POST', 'vms', { name, template: true, disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })
  await run('POST', `vms/${name}/actions/clone`, { name: `${name}-clone`, count: 2, linked: true })
}

beforeAll(async () => {
  app = await testApp()
  headers = { ...(await app.token('administrator')), 'if-match': '*' }
})
afterAll(async () => await app.close())

it('names the linked clones and snapshots of a VM before it is deleted, and on the volumes that it leaves', async () => {
  await templateWithClones('gold')
  await run('POST', 'vms/gold/actions/clone', { name: 'full', linked: false })
  const linkedClones = vms('gold-clone-1', 'gold-clone-2')
  const relations = await send('GET', 'vms/gold/relations')
  expect(relations).toMatchObject({ linkedClones, cloneSources: [], snapshots: [{ name: expect.any(String) }] })
  expect(await send('GET', 'vms/gold-clone-1/relations')).toMatchObject({ linkedClones: [], cloneSources: vms('gold') })
  expect((await send('GET', 'vms/full/relations')).cloneSources).toEqual([])

  expect(await send('DELETE', 'vms/gold?dryRun')).toMatchObject({ code: 'in_use', details: { usedBy: linkedClones } })
  expect(await send('DELETE', 'vms/gold?dryRun&deleteVolumes=false')).toEqual(relations)

  const [{ volumeId }] = (await send('GET', 'vms/gold')).config.disks
  await run('DELETE', 'vms/gold?deleteVolumes=false')
  const state = async () => (await send('GET', `volumes/${volumeId}`)).state
  expect((await state()).linkedClones).toEqual(
    expect.arrayContaining(linkedClones.map(clone => expect.objectContaining(clone))),
  )
  expect((await send('GET', 'vms/gold-clone-1/relations')).cloneSources[0]).toMatchObject({ id: volumeId })
  for (const { name } of linkedClones) await run('DELETE', `vms/${name}`)
  expect(await state()).not.toHaveProperty('linkedClones')
})

it('reads the whole pool only for a VM that can have linked clones', async () => {
  await run('POST', 'vms', { name: 'plain', disks: [{ sizeGiB: 1 }] })
  const readsPool = async () => {
    using list = vi.spyOn(app.deps.features.storage.service.layers, 'list')
    expect(await send('GET', 'vms/plain/relations')).toMatchObject({ linkedClones: [], problem: null })
    return list.mock.calls.some(([, from]) => from === undefined)
  }
  expect(await readsPool()).toBe(false)
  await run('POST', 'vms/plain/snapshots', { name: 'first' })
  expect(await readsPool()).toBe(true)
})

it('deletes a template while its clones are still being deleted', async () => {
  await templateWithClones('silver')
  const deletions = []
  for (const name of ['silver-clone-1', 'silver-clone-2', 'silver']) deletions.push(await send('DELETE', `vms/${name}`))
  for (const deletion of deletions) await ended(deletion)
})

it('gives a clone the tags and the folder of its source or of the request, and previews what selects it', async () => {
  const [lab, shop] = [await send('POST', 'folders', { name: 'lab' }), await send('POST', 'folders', { name: 'shop' })]
  await run('POST', 'vms', { name: 'base', template: true, tags: ['night'], folderId: lab.id, disks: [{ sizeGiB: 1 }] })
  const schedule = { every: 'day' }
  await send('POST', 'schedules', { name: 'by-tag', action: 'shutdown', tags: ['Night'], schedule })
  await send('POST', 'schedules', { name: 'by-folder', action: 'snapshot', folderIds: [shop.id], schedule })
  await send('POST', 'security-groups', { name: 'web', tags: ['web'] })
  const joins = async (query: string) =>
    (await send('GET', `vms/base/clone-preview?${query}`)).joins.map(({ name }: { name: string }) => name)
  expect(await joins(`tag=night&folderId=${lab.id}`)).toEqual(['by-tag'])
  expect(await joins(`tag=web&tag=other&folderId=${shop.id}`)).toEqual(['by-folder', 'web'])
  expect(await joins('')).toEqual([])

  const configOf = async (name: string, body: object) => {
    await run('POST', 'vms/base/actions/clone', { name, ...body })
    const { tags, folderId = null } = (await send('GET', `vms/${name}`)).config
    return { tags, folderId }
  }
  expect(await configOf('same', {})).toEqual({ tags: ['night'], folderId: lab.id })
  for (const [name, own] of Object.entries({
    moved: { tags: ['web'], folderId: shop.id },
    top: { tags: [], folderId: null },
  }))
    expect(await configOf(name, own)).toEqual(own)
  const nowhere = { name: 'lost', folderId: app.deps.core.hostId }
  expect(await send('POST', 'vms/base/actions/clone', nowhere)).toMatchObject({ code: 'invalid_request' })
})
