import { randomBytes } from 'node:crypto'
import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/api-types.ts'
import { BESIDE_VMX, esxiDisk, type Files, vmx } from '../../../mgmt/src/testing/vmware.ts'
import type { ApiClient } from '../../../tests/lib/api.ts'
import { inRepo } from '../../../tests/lib/paths.ts'
import { SimService } from '../../../tests/lib/service.ts'
import { lqxVariables, Workstation } from '../../../tests/lib/workstation.ts'
import { bundleLqx, SHEBANG } from '../bundle.ts'

const user = new Workstation()
let service: SimService
let api: ApiClient
const configOf = async (name: string) => (await api.get<Vm>(`/api/v1/vms/${name}`)).config

function writeFolder(folder: string, files: Files): void {
  mkdirSync(join(user.home, folder), { recursive: true })
  for (const [name, content] of Object.entries(files)) user.write(`${folder}/${name}`, content)
}
const disk = esxiDisk('web', randomBytes(65_536), { content: randomBytes(65_536), format: 'seSparse' })
const current = { 'scsi0:0.fileName': 'web-000001.vmdk' }

beforeAll(async () => {
  service = await SimService.start({ seed: 0, hosts: ['alpha'] })
  api = await service.setUp()
  Object.assign(user.env, await lqxVariables(api))
  writeFolder('bin', { lqx: SHEBANG + (await bundleLqx(inRepo('.'))) })
  await user.run('chmod +x bin/lqx')
  writeFolder('web', { 'web.vmx': vmx(current), ...disk, ...BESIDE_VMX })
}, 300_000)

afterAll(async () => {
  user[Symbol.dispose]()
  await service?.stop()
})

it.each([
  ['files', 'lqx vm import web/* --pool local'],
  ['vmx', 'lqx vm import web/web.vmx'],
  ['tar', 'tar -cf web.tar web; lqx vm import web.tar'],
  ['compressed', 'tar -czf web.tgz web; lqx vm import web.tgz'],
])('imports a VMware folder, and prints the report: %s', async (name, command) => {
  const { code, stderr } = await user.attempt(`${command} --name ${name} --networks '{"VM Network": "nat"}'`)
  expect({ code, stderr }).toEqual({ code: 0, stderr: expect.stringContaining('gets a new MAC address') })
  expect(await configOf(name)).toMatchObject({ memoryMiB: 384, disks: [{}], nics: [{}] })
})

it('takes disks of the same name from a second folder', async () => {
  const second = { 'scsi0:1.present': 'TRUE', 'scsi0:1.fileName': '/vmfs/volumes/5669422e/web/web.vmdk' }
  writeFolder('fast/web', { 'web.vmx': vmx({ ...current, ...second, displayName: 'two' }), ...disk })
  writeFolder('slow/web', esxiDisk('web', randomBytes(4096)))
  expect((await user.attempt('lqx vm import fast/web')).stderr).toContain('Two disks would be read from web.vmdk')
  const { disks } = JSON.parse(await user.run('lqx vm preview-import fast/web slow/web --json'))
  expect(disks).toMatchObject([{ sizeBytes: 65_536 }, { sizeBytes: 4096 }])
  await user.run('lqx vm import fast/web slow/web')
  expect((await configOf('two')).disks).toHaveLength(2)
})

it.each([
  ['cp -r web broken; rm broken/web-flat.vmdk; lqx vm import broken', 'missing: web-flat.vmdk'],
  ['cp -r web thin; truncate -s 1M thin/web-flat.vmdk; tar -cSf thin.tar thin; lqx vm import thin.tar', 'sparse file'],
  ['cp web/web-flat.vmdk web-f002.vmdk; lqx image upload web-f002.vmdk --name data', 'one part of a split disk'],
])('uploads nothing when the files cannot be imported: %s', async (command, reason) => {
  expect(await user.attempt(command)).toMatchObject({ code: 1, stderr: expect.stringContaining(reason) })
  expect(await api.get('/api/v1/uploads')).toMatchObject({ items: [] })
})
