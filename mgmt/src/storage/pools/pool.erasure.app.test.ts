import { existsSync } from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type BackupSite, backupSite } from '../../testing/backups/site.ts'
import type { HostDisk } from '../disks/disk.schema.ts'

let t: BackupSite
beforeAll(async () => {
  t = await backupSite('alpha')
})
afterAll(() => t.close())

async function poolWith(source: object, paths: readonly string[]): Promise<string> {
  await t.done('/pools', { name: 'data', source })
  const root = await t.deps.features.storage.service.directoryOf((await t.send('GET', '/pools/data')).id)
  for (const path of paths) {
    await mkdir(dirname(join(root, path)), { recursive: true })
    await writeFile(join(root, path), 'x')
  }
  return root
}
async function remove(query = ''): Promise<void> {
  const { taskId, message } = await t.send('DELETE', `/pools/data${query}`)
  expect(message).toBeUndefined()
  expect((await t.deps.core.tasks.wait(taskId)).error).toBeNull()
}

it('erases the backups and other files on the disk of a pool only when that is accepted', async () => {
  const { items } = await t.send('GET', `/hosts/${t.deps.core.hostId}/disks`)
  const disk = items.find(({ contents, usedBy }: HostDisk) => contents === null && usedBy === null).id
  const root = await poolWith({ type: 'disk', disk }, ['backups/config', 'dump/a.vma', 'notes', 'volumes/own.qcow2'])
  const message =
    'Removing "data" would erase the backups that a backup target has left in it, "dump", "notes" and "volumes/own.qcow2".'
  const refusal = await t.send('DELETE', '/pools/data')
  expect(refusal).toMatchObject({ code: 'would_lose', details: { losses: [{ kind: 'data', message }] } })
  expect(existsSync(join(root, 'backups/config'))).toBe(true)
  await remove('?acceptLoss=data')
  expect(existsSync(root)).toBe(false)

  await poolWith({ type: 'disk', disk }, [])
  await remove()
})

it('asks nothing for an export, whose files stay', async () => {
  const root = await poolWith({ type: 'nfs', server: 'nas.example', path: '/srv/vms' }, ['backups/config'])
  await remove()
  expect(existsSync(join(root, 'backups/config'))).toBe(true)
})

it('says in a dry run what keeps a pool or a backup target, and removes neither', async () => {
  await poolWith({ type: 'nfs', server: 'nas.example', path: '/srv/other' }, [])
  const location = { type: 'pool', poolId: 'data' }
  await t.done('/backup-targets', { name: 'kept', location, passphrase: 'a passphrase for the tests' })
  const schedule = { every: 'day', time: '02:00' }
  await t.send('POST', '/backup-jobs', { name: 'job', enabled: false, backupTargetId: 'kept', allVms: true, schedule })
  for (const [path, user] of [
    ['/backup-targets/kept', '/backup-jobs/job'],
    ['/pools/data', '/backup-targets/kept'],
  ] as const) {
    const refusal = { code: 'in_use', details: { usedBy: [{ id: (await t.send('GET', user)).id }] } }
    for (const query of ['?dryRun=true', '']) expect(await t.send('DELETE', path + query)).toMatchObject(refusal)
    await t.send('DELETE', user)
    expect(await t.send('DELETE', `${path}?dryRun=true`)).toBeFalsy()
    expect(await t.send('GET', path)).toHaveProperty('config')
  }
  await remove()
})
