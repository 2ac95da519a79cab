import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { demoInventory } from '../../mgmt/src/vmware/sources/estate.sim.ts'
import { simFingerprint } from '../../mgmt/src/vmware/sources/source.driver.sim.ts'
import { inRepo } from '../../tests/lib/paths.ts'
import { SimService } from '../../tests/lib/service.ts'
import { rvtoolsSheets, workbookOf } from '../../tests/lib/vmware/rvtools.ts'
import { lqxVariables, Workstation } from '../../tests/lib/workstation.ts'
import { bundleLqx, SHEBANG } from './bundle.ts'

const user = new Workstation()
let service: SimService

beforeAll(async () => {
  service = await SimService.start({ seed: 0, hosts: ['alpha'] })
  const api = await service.setUp()
  const address = 'vcenter.example.org'
  const source = { name: 'old', address, fingerprint: simFingerprint(address), user: 'root', password: 'secret' }
  await api.post('/api/v1/vmware-sources', source)
  Object.assign(user.env, await lqxVariables(api))
  mkdirSync(join(user.home, 'bin'), { recursive: true })
  user.write('bin/lqx', SHEBANG + (await bundleLqx(inRepo('.'))))
  user.write('export.xlsx', workbookOf(rvtoolsSheets(demoInventory().vms)))
  await user.run('chmod +x bin/lqx')
}, 300_000)

afterAll(async () => {
  user[Symbol.dispose]()
  await service?.stop()
})

it('assesses an RVTools export against the cluster, and against planned hardware without a login', async () => {
  expect(await user.run('lqx vmware-source assess export.xlsx')).toMatch(/1 host with.*erp: Hard disk 2: a raw device/s)
  const planned = '--hosts 3 --host-threads 32 --host-memory 64 --storage 2T'
  expect(await user.run(`LQX_URL= lqx vmware-source assess --rvtools export.xlsx ${planned}`)).toContain(
    '18 of 22 VMs can be imported. The VMs fit, even with one host failed.',
  )
})

it('assesses and maps a source', async () => {
  expect(await user.run('lqx vmware-source assess old --speed 500 --csv vms.csv')).toMatch(/^16 of 22.*500 MiB\/s/s)
  expect(await user.run('cat vms.csv')).toContain('"payroll","vm-114","blocked"')
  await user.run(
    'lqx vmware-source mapping apply old --port-groups seg-lab=none --port-groups DMZ=nat --datastores "SAN 01=local"',
  )
  const { portGroups, datastores } = JSON.parse(await user.run('lqx vmware-source mapping show old --json'))
  expect(portGroups).toContainEqual(expect.objectContaining({ name: 'seg-lab', status: 'mapped', choice: 'none' }))
  expect(datastores).toContainEqual(expect.objectContaining({ name: 'SAN 01', choice: 'local' }))
  expect(await user.run('lqx vmware-source windows-script')).toContain('storahci')
})
