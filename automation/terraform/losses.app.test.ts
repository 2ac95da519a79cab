import { afterAll, beforeAll, expect, it } from 'vitest'
import type { BackupJob, Vm } from '../../mgmt/api-types.ts'
import type { ApiClient } from '../../tests/lib/api.ts'
import { currentProvider, ProtocolClient, releasedProvider } from '../../tests/lib/automation/protocol.ts'
import { PREVIOUS } from '../../tests/lib/releases.ts'
import { SimService } from '../../tests/lib/service.ts'
import { taskDone } from '../../tests/lib/tasks.ts'
import { lqxVariables } from '../../tests/lib/workstation.ts'
import type { Values } from '../resources/model.ts'

let service: SimService
let api: ApiClient
let env: Record<string, string>
const provider = currentProvider()
const JOB = { backup_target_id: 'vault', schedule: { every: 'day' } }

beforeAll(async () => {
  service = await SimService.start({ seed: 0, hosts: ['alpha'] })
  api = await service.setUp()
  env = await lqxVariables(api)
  const location = { type: 'nfs', server: 'nas.example', path: '/backups' }
  const target = { name: 'vault', location, passphrase: 'a passphrase for the tests' }
  await taskDone(api, await api.post('/api/v1/backup-targets', target))
}, 600_000)
afterAll(() => service?.stop())

async function created(type: string, config: Values, handlers = provider) {
  const client = await new ProtocolClient(type).use(handlers, env)
  await (await client.plan(config)).apply()
  return client
}
const protectionsOf = async (name: string) => (await api.get<Vm>(`/api/v1/vms/${name}`)).state.protections

it('fails in the plan of a VM that would lose a protection, unless it accepts that kind', async () => {
  await created('folder', { name: 'Shop' })
  await created('folder', { name: 'Attic' })
  await created('backup_job', { name: 'shop', ...JOB, folder_ids: ['Shop'] })
  await created('security_group', { name: 'safe', tags: ['safe'] })
  const devices = { disks: [{ size_gib: 1 }], nics: [{ network_id: 'uplink' }] }
  const config = { name: 'web', power: 'off', folder_id: 'Shop', tags: ['safe'], ...devices }
  const web = await created('vm', config)
  const refusal = async (change: Values) => (await web.plan({ ...config, ...change })).errors.join()
  expect(await refusal({ folder_id: 'Attic' })).toContain('set accept_loss = ["backup"].')
  expect(await refusal({ folder_id: null })).toContain('set accept_loss = ["backup"].')
  expect(await refusal({ tags: null, accept_loss: ['backup'] })).toContain('set accept_loss = ["filter"].')
  expect(await refusal({ folder_id: 'Attic', tags: [] })).toContain('set accept_loss = ["backup", "filter"].')
  expect(await protectionsOf('web')).toEqual(['backup', 'filter'])
  await (await web.plan({ ...config, folder_id: 'Attic', accept_loss: ['backup'] })).apply()
  expect(await protectionsOf('web')).toEqual(['filter'])
  await web.destroy()
})

it('fails in the apply of another kind', async () => {
  await created('folder', { name: 'Saved' })
  await created('backup_job', { name: 'saved', ...JOB, folder_ids: ['Saved'] })
  const folder = await created('folder', { name: 'Inner', parent_id: 'Saved' })
  await created('vm', { name: 'inner', power: 'off', folder_id: 'Inner', disks: [{ size_gib: 1 }] })
  await expect((await folder.plan({ name: 'Inner' })).apply()).rejects.toThrow('set accept_loss = ["backup"].')
  expect(await protectionsOf('inner')).toEqual(['backup'])
  await (await folder.plan({ name: 'Inner', accept_loss: ['backup'] })).apply()
  expect(await protectionsOf('inner')).toEqual([])
})

it('refuses to replace a VM that a security group or a backup job selects by its id', async () => {
  const config = { name: 'listed', power: 'off', disks: [{ size_gib: 1 }], nics: [{ network_id: 'uplink' }] }
  const vm = await created('vm', config)
  await created('security_group', { name: 'by-id', vm_ids: ['listed'] })
  await created('backup_job', { name: 'by-id', ...JOB, vm_ids: ['listed'] })
  expect((await vm.plan(config, 'replace')).errors).toEqual([
    expect.stringContaining('The security group by-id selects it by its id'),
    expect.stringContaining('The backup job by-id selects it by its id'),
  ])
  expect((await vm.plan({ ...config, accept_loss: ['filter', 'backup'] }, 'replace')).action).toBe('replace')
})

it('gives a new clone other tags than the one that has its source backed up, and leaves that running for it', async () => {
  await created('backup_job', { name: 'golden', ...JOB, tags: ['golden'] })
  const source = await created('vm', { name: 'golden', tags: ['golden'], disks: [{ size_gib: 1 }] })
  const snapshot = await created('vm_snapshot', { vm_id: 'golden', name: 'base' })
  const clone = { vm_id: 'golden', snapshot_id: snapshot.state?.id, linked: true }
  await created('vm', { name: 'throwaway', power: 'off', tags: ['test'], clone })
  expect(await protectionsOf('throwaway')).toEqual([])
  await expect(source.destroy()).rejects.toThrow('Linked clones depend on the disks of golden: throwaway')
  expect((await api.get<Vm>('/api/v1/vms/golden')).state.power).toBe('running')
})

it('only replaces a volume if the loss of its data is accepted', async () => {
  const config = { name: 'archive', size_bytes: 2 ** 30 }
  const volume = await created('volume', config)
  const thick = { ...config, provisioning: 'thick' }
  expect((await volume.plan(thick)).errors.join()).toContain('That would delete its data')
  expect((await volume.plan({ ...thick, accept_loss: ['data'] })).action).toBe('replace')
})

it('puts the secret of a token into the state only if it is told to', async () => {
  const config = { name: 'in-state', role: 'viewer' }
  await expect(created('token', config)).rejects.toThrow('set secret_in_state = true')
  const token = await created('token', { ...config, secret_in_state: true })
  expect(token.state?.secret).toMatch(/^lqx_/)
  expect((await token.plan({ ...config, role: 'operator' })).errors.join()).toContain('secret_file is required')
})

it('plans no change for the projects that a new schedule gets, and takes others by name', async () => {
  const config = { name: 'nightly', action: 'stop', tags: ['lab'], schedule: { every: 'day' } }
  const schedule = await created('schedule', config)
  expect((await schedule.plan(config)).action).toBe('none')
  const shop = await created('project', { name: 'shop' })
  const inShop = { ...config, tag_projects: { project_ids: ['shop'] } }
  await (await schedule.plan(inShop)).apply()
  expect(await api.get('/api/v1/schedules/nightly')).toMatchObject({
    config: { tagProjects: { projectIds: [shop.state?.id] } },
  })
  expect((await schedule.plan(inShop)).action).toBe('none')
})

it('returns to the default memory limit when the argument is removed, and not to none', async () => {
  const settings = await created('memory_settings', { limit_percent: 150 })
  await (await settings.plan({})).apply()
  expect(await api.get('/api/v1/settings/memory')).toMatchObject({ limitPercent: 100 })
})

it('plans no change for what the previous release has created with other defaults', async () => {
  const released = await releasedProvider(PREVIOUS)
  const configs = {
    vm: { name: 'earlier', memory_mib: 512, disks: [{ name: 'root', size_gib: 1 }], nics: [{ network_id: 'nat' }] },
    backup_job: { name: 'earlier', ...JOB, all_vms: true },
    memory_settings: { ksm: true },
    token: { name: 'earlier', role: 'viewer' },
  }
  for (const [type, config] of Object.entries(configs)) {
    const client = await (await created(type, config, released)).use(provider, env)
    expect((await client.plan(config)).action, type).toBe('none')
  }
  await created('backup_job', { ...configs.backup_job, name: 'later' })
  const includesSettings = async (name: string) =>
    (await api.get<BackupJob>(`/api/v1/backup-jobs/${name}`)).config.includeSettings
  expect([await includesSettings('earlier'), await includesSettings('later')]).toEqual([false, true])
}, 120_000)
