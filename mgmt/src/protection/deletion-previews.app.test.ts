import { afterAll, beforeAll, expect, it } from 'vitest'
import { type BackupSite, backupSite } from '../testing/backups/site.ts'

let t: BackupSite
beforeAll(async () => {
  t = await backupSite('alpha')
})
afterAll(() => t.close())

const withDryRun = (path: string) => `${path}${path.includes('?') ? '&' : '?'}dryRun=true`

/** The dry run has the refusal of the deletion. */
async function expectInTheWay(path: string, refusal: object): Promise<void> {
  const [preview, { code, message, details }] = [await t.send('DELETE', withDryRun(path)), await t.send('DELETE', path)]
  expect({ code, message, details }).toMatchObject(refusal)
  expect(preview).toMatchObject({ code, message })
}

/** The dry run refuses nothing, and leaves the resource in `list`. */
async function expectFree(path: string, list: string): Promise<void> {
  const { total } = await t.send('GET', list)
  expect((await t.send('DELETE', withDryRun(path)))?.code).toBeUndefined()
  expect(await t.send('GET', list)).toMatchObject({ total })
}

it('a snapshot names its linked clones, and a detached volume its snapshots', async () => {
  await t.done('/vms', { name: 'base', memoryMiB: 256, disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })
  await t.done('/vms/base/snapshots', { name: 'first' })
  const [{ id: snapshotId }] = (await t.send('GET', '/vms/base/snapshots')).items
  const snapshot = `/vms/base/snapshots/${snapshotId}`
  await expectFree(snapshot, '/vms/base/snapshots')

  const [, disk] = (await t.send('GET', '/vms/base')).config.disks
  await t.deps.core.tasks.wait((await t.send('DELETE', `/vms/base/disks/${disk.id}`)).taskId)
  await expectInTheWay(`/volumes/${disk.volumeId}`, { code: 'in_use', message: expect.stringContaining('snapshots') })

  await t.done('/vms/base/actions/clone', { name: 'copy', linked: true, snapshotId })
  await expectInTheWay(snapshot, { code: 'in_use', details: { usedBy: [{ kind: 'vms', name: 'copy' }] } })

  await t.done('/volumes', { name: 'spare', sizeBytes: 2 ** 30 })
  await expectFree('/volumes/spare', '/volumes')
})

it('a folder names what selects it, and what keeps its contents from moving up', async () => {
  const create = async (name: string, parentId?: string) => (await t.send('POST', '/folders', { name, parentId })).id
  const outer = await create('outer')
  await create('web', outer)
  await expectInTheWay(`/folders/${outer}`, { code: 'in_use' })
  await expectFree(`/folders/${outer}?moveContents=true`, '/folders')

  const namesake = await create('web')
  await expectInTheWay(`/folders/${outer}?moveContents=true`, { code: 'name_taken' })
  await t.send('POST', '/schedules', {
    name: 'night',
    action: 'stop',
    folderIds: [namesake],
    schedule: { every: 'day' },
  })
  await expectInTheWay(`/folders/${namesake}`, { details: { usedBy: [{ kind: 'schedules', name: 'night' }] } })
})
