import { randomBytes, randomUUID } from 'node:crypto'
import { mkdir, readdir, symlink, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { type ApiClient, apiClient } from '../../testing/api-client.ts'
import { type TestApp, testApp } from '../../testing/app.ts'
import { vma } from '../../testing/vma.ts'

const fileOf = (vmid: number, day = 1) => `vzdump-qemu-${vmid}-2026_12_0${day}-02_00_00.vma`
const backupOf = (name: string, bridge = 'vmbr0') =>
  vma(`name: ${name}\nnet0: virtio,bridge=${bridge}\nscsi0: local:disk\nsmbios1: uuid=${randomUUID()}\n`, {
    'drive-scsi0': randomBytes(2 ** 20),
  })
const FILES = {
  [fileOf(100)]: backupOf('outdated'),
  [`${fileOf(100, 2)}.gz`]: gzipSync(backupOf('web')),
  [`${fileOf(100, 2)}.gz.notes`]: 'web',
  [fileOf(101)]: backupOf('truncated').subarray(0, -70_000),
  [fileOf(102)]: backupOf('db', 'vmbr0,tag=20'),
}
let host: TestApp
let api: ApiClient
let folder: string

const request = (backups: string[], networks = {}) =>
  api.send('POST', '/vms/actions/import-proxmox-backups', { sourcePoolId: 'pve', backups, networks })

beforeAll(async () => {
  host = await testApp({ host: 'alpha' })
  await host.logIn()
  api = apiClient(host, await host.token('administrator'))
  const source = { type: 'nfs', server: 'nas.example', path: '/srv/pve' }
  const poolId = await api.completed(api.send('POST', '/pools', { name: 'pve', source }))
  folder = join(await host.deps.features.storage.service.directoryOf(poolId), 'dump')
  await mkdir(folder)
  for (const [name, content] of Object.entries(FILES)) await writeFile(join(folder, name), content)
  await symlink(fileOf(100), join(folder, fileOf(103)))
})
afterAll(() => host.close())

it('lists the newest backup of each VM, and takes no other file', async () => {
  expect((await api.get('/pools/pve/proxmox-backups')).items).toMatchObject([
    { vmid: 100, name: 'web', time: '2026-12-02 02:00:00', problem: null },
    { vmid: 101 },
    { vmid: 102, networks: ['vmbr0.20'] },
    { vmid: 103, problem: expect.stringContaining('a link') },
  ])
  expect((await request([`../dump/${fileOf(100)}`])).statusCode).toBe(400)
})

it('a failure stops only its VM, a second attempt adds the rest, and the backups stay', async () => {
  const { taskId } = (await request(['101', '102', '100'], { vmbr0: 'nat' })).json()
  const { error, log } = await api.get(`/tasks/${taskId}?wait=60`)
  expect(error.message).toMatch(/^2 of 3 imports failed. VM 101: .*truncated/)
  expect(JSON.stringify(log)).toContain('VM 102: Choose a network for vmbr0.20.')
  await api.completed(request(['100', fileOf(102)], { 'vmbr0.20': 'nat' }))
  expect((await api.get('/vms')).items.map(({ name }: { name: string }) => name).sort()).toEqual(['db', 'web'])
  expect(await readdir(folder)).toEqual(expect.arrayContaining(Object.keys(FILES)))
})
