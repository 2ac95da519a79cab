import { afterAll, beforeAll, expect, it } from 'vitest'
import document from '../../mgmt/openapi.json' with { type: 'json' }
import type { ApiClient } from '../../tests/lib/api.ts'
import { Ansible } from '../../tests/lib/automation/ansible.ts'
import { asArguments } from '../../tests/lib/automation/every-resource.ts'
import { Tofu } from '../../tests/lib/automation/tofu.ts'
import { accessTo } from '../../tests/lib/automation/workspace.ts'
import { SimService } from '../../tests/lib/service.ts'
import { lqxVariables, Workstation } from '../../tests/lib/workstation.ts'
import { resourcesOf } from './derive.ts'

const passphrase = 'open sesame at night'
const ssd = (serial: string) => `ata-Simulated_SSD_${serial}`
const LUN = 'dm-uuid-mpath-36001405000000001'
const POOLS = {
  twins: { source: { type: 'disk', disk: ssd('DATA2'), mirror_disk: ssd('DATA3'), mirrored: true } },
  vault: { source: { type: 'shared-disk', disk: LUN, encrypted: true }, passphrase },
  sealed: { source: { type: 'ceph', disks: [ssd('DATA1')], copies: 1, encrypted: true } },
}
const location = { type: 'smb', share: '\\\\files.example\\backups', user: 'CORP\\backup', password: 'of the share' }
const TARGET = { name: 'office', location, passphrase }

const argumentsOf = (kind: string, values: object) =>
  asArguments(resourcesOf(document).find(({ name }) => name === kind)?.settings ?? [], values)

let service: SimService
let api: ApiClient
let access: Awaited<ReturnType<typeof accessTo>>
beforeAll(async () => {
  service = await SimService.start({ seed: 0 })
  api = await service.setUp()
  access = await accessTo(api)
})
afterAll(() => service?.stop())

it('OpenTofu manages mirrored and encrypted pools, and an SMB target', { timeout: 600_000 }, async () => {
  using tofu = await Tofu.open(access)
  const pools = Object.entries(POOLS).map(([name, values]) => [name, argumentsOf('pool', { name, ...values })])
  const resource = {
    limiquantix_pool: Object.fromEntries(pools),
    limiquantix_backup_target: { office: argumentsOf('backup_target', TARGET) },
  }
  tofu.write('main.tf.json', JSON.stringify({ resource }))
  expect(await tofu.apply()).toContain('4 added')
  expect(await tofu.plan()).toContain('No changes.')
  expect(tofu.stateText).not.toContain(location.password)
  expect(await tofu.destroy()).toContain('4 destroyed')
})

it('Ansible creates them once', { timeout: 600_000 }, async () => {
  using ansible = await Ansible.open(access)
  const run = (module: string, options: object) =>
    ansible.module(module, options).then(({ msg, changed }) => msg ?? changed)
  for (const isChanged of [true, false]) {
    for (const [name, values] of Object.entries(POOLS)) expect(await run('pool', { name, ...values })).toBe(isChanged)
    expect(await run('backup_target', { ...TARGET, location: { ...location, directory: 'other' } })).toBe(isChanged)
  }
})

it('lqx has their actions', async () => {
  using user = new Workstation()
  await user.installFrom(api)
  Object.assign(user.env, await lqxVariables(api))
  const refusal = async (command: string) => (await user.attempt(`lqx pool ${command}`)).stderr
  expect(await refusal(`replace-disk twins --disk ${ssd('FAILING')}`)).toContain('lacks a disk')
  expect(await refusal('change-network sealed --network none-such')).toContain('no confirmed host network')
})
