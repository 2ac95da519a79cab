import { hash, X509Certificate } from 'node:crypto'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, it } from 'vitest'
import type { Task, Vm } from '../../mgmt/api-types.ts'
import { isoWith } from '../../mgmt/src/testing/files.ts'
import type { ApiClient } from '../../tests/lib/api.ts'
import { Ansible } from '../../tests/lib/automation/ansible.ts'
import { lossyProxy } from '../../tests/lib/automation/lossy-proxy.ts'
import { accessTo, exampleOf } from '../../tests/lib/automation/workspace.ts'
import { inRepo } from '../../tests/lib/paths.ts'
import { SimService } from '../../tests/lib/service.ts'

let service: SimService
let api: ApiClient
let ansible: Ansible

beforeAll(async () => {
  service = await SimService.start({ seed: 1 })
  api = await service.setUp()
  ansible = await Ansible.open(await accessTo(api))
}, 600_000)
afterAll(async () => {
  ansible?.[Symbol.dispose]()
  await service?.stop()
})

const vm = (name: string) => api.get<Vm>(`/api/v1/vms/${name}`)
const exists = async (path: string) => (await api.call('GET', `/api/v1/${path}`)).status === 200
/** Whether it has changed something, or why it has failed. */
const run = (name: string, options: object) =>
  ansible.module(name, options).then(result => result.msg ?? result.changed)
async function warningsOf(name: string, options: object): Promise<string> {
  const { msg, warnings } = await ansible.module(name, options)
  expect(msg).toBeUndefined()
  return JSON.stringify(warnings)
}

it('the Python code is formatted, linted and typed', async () => {
  const config = join(import.meta.dirname, 'pyproject.toml')
  const sources = [join(import.meta.dirname, 'collection'), inRepo('tests/lib/automation')]
  await ansible.run('ruff', ['format', '--diff', '--no-cache', '--config', config, ...sources])
  await ansible.run('ruff', ['check', '--no-cache', '--config', config, ...sources])
  const { output } = await ansible.run('mypy', ['--config-file', config, ...sources], { MYPYPATH: inRepo('.') })
  expect(output).toContain('no issues')
})

it('ansible-doc describes the modules', async () => {
  const { stdout } = await ansible.run('ansible-doc', [
    '--json',
    ...['vm', 'api', 'setup_host'].map(name => `limiquantix.core.${name}`),
  ])
  const pages = JSON.parse(stdout)
  expect(Object.keys(pages)).toHaveLength(3)
  expect(pages['limiquantix.core.vm'].doc.options).toMatchObject({
    api_url: {},
    disks: { suboptions: { size_gib: { type: 'int' } } },
  })
})

it('a play in check mode shows the difference, and creates nothing', async () => {
  const playbook = ansible.write('database.yml', exampleOf('ansible', 'database.yml'))
  expect((await ansible.play([playbook, '--check', '--diff'])).output).toContain('+ "memory_mib": 512')
  expect(await exists('vms/db')).toBe(false)
})

it('changes only what a task names', async () => {
  const name = 'partial'
  const disks = ['a', 'b', 'c'].map(each => ({ name: each, size_gib: 1 }))
  expect(await run('vm', { name, memory_mib: 512, cpu_priority: 'high', disks, cloud_init: { user: 'ops' } })).toBe(
    true,
  )
  const [a, b, c] = (await vm(name)).config.disks
  const task = {
    name,
    power: 'off',
    reset: ['cpu_priority'],
    cloud_init: { packages: ['htop'] },
    disks: [
      { name: 'c', size_gib: 4 },
      { name: 'a', state: 'absent' },
      { name: 'b', state: 'detached' },
    ],
    nics: [{ network_id: 'nat', mac: '52:54:00:AA:BB:CC' }],
  }
  const { diff } = await ansible.module('vm', { ...task, _ansible_check_mode: true })
  expect(diff?.after).toMatchObject({ memory_mib: 512, disks: [{ name: 'c', size_gib: 4 }] })
  expect([await run('vm', task), await run('vm', task)]).toEqual([true, false])
  expect(await vm(name)).toMatchObject({
    config: {
      memoryMiB: 512,
      cpuPriority: 'normal',
      disks: [{ id: c?.id, sizeGiB: 4 }],
      cloudInit: { user: 'ops', packages: ['htop'] },
    },
    state: { power: 'off' },
  })
  expect([await exists(`volumes/${a?.volumeId}`), await exists(`volumes/${b?.volumeId}`)]).toEqual([false, true])
  expect(await run('vm', { name, disks: [{ name: 'c', size_gib: 1 }] })).toContain('cannot be reduced')
})

it('clones, renames and restarts a VM, and does not stop a protected one', async () => {
  await run('vm', { name: 'source', template: true, cpus: 3, disks: [{ size_gib: 1 }], cloud_init: { user: 'ops' } })
  const task = { name: 'copy', clone: { vm_id: 'source' }, protected: true, disks: [{ name: 'root', size_gib: 2 }] }
  expect([await run('vm', task), await run('vm', task)]).toEqual([true, false])
  const { id, state } = await vm('copy')
  const password = { id, name: 'renamed', cloud_init: { password: 'a new one' }, restart_if_required: true }
  await run('vm', password)
  expect((await vm('renamed')).config.cloudInit?.hasPassword).toBe(false)
  expect(await run('vm', { ...password, update_secrets: 'always' })).toBe(true)
  expect(await run('vm', { name: 'renamed', state: 'absent' })).toContain('is protected')
  const after = await vm(id)
  expect(after).toMatchObject({
    config: { cpus: 3, disks: [{ sizeGiB: 2 }], cloudInit: { hasPassword: true } },
    state: { power: 'running' },
  })
  expect(after.state.startedAt).not.toBe(state.startedAt)
})

it('refuses an entry without a name that could be a new device or a change', async () => {
  const disks = [
    { name: 'root', size_gib: 10 },
    { name: 'data', size_gib: 5 },
  ]
  await run('vm', { name: 'vague', power: 'off', disks, nics: [{ network_id: 'nat' }] })
  const { config } = await vm('vague')
  const refused = [
    { nics: [{ network_id: 'uplink' }, { network_id: 'uplink' }] },
    { disks: [{ size_gib: 100 }] },
    { disks: [{ size_gib: 5, pool_id: 'shared' }] },
  ]
  for (const devices of refused)
    expect(await run('vm', { name: 'vague', cpus: 4, ...devices })).toContain('could be a new')
  expect((await vm('vague')).config).toEqual(config)
  expect(await run('vm', { name: 'vague', nics: [{ network_id: 'nat', connected: false }] })).toBe(true)

  await run('vm', { name: 'unnamed', power: 'off', disks: [{ size_gib: 1 }, { size_gib: 2 }] })
  expect(await run('vm', { name: 'unnamed', disks: [{ size_gib: 2 }, { size_gib: 3 }] })).toContain('could be a new')
  expect(await warningsOf('vm', { name: 'unnamed', disks: [{ size_gib: 1 }, { size_gib: 3 }] })).toContain(
    'by its position',
  )
})

it('rewires the unnamed adapters that a task lists in full, but none that was added later', async () => {
  const nat = { network_id: 'nat' }
  const uplink = { network_id: 'uplink' }
  const { id: networkId } = await api.get<{ id: string }>('/api/v1/networks/uplink')
  for (const others of [[], [nat]]) {
    const name = `rewired-${others.length}`
    await run('vm', { name, power: 'off', nics: [...others, nat] })
    const { nics } = (await vm(name)).config
    const task = { name, nics: [...others, uplink] }
    expect(await warningsOf('vm', task)).toContain('by its position')
    expect((await vm(name)).config.nics).toMatchObject([...nics.slice(0, -1), { mac: nics.at(-1)?.mac, networkId }])
    expect(await run('vm', task)).toBe(false)
  }
  await api.post('/api/v1/vms/rewired-0/nics', { networkId: 'nat' })
  expect(await run('vm', { name: 'rewired-0', nics: [uplink, uplink] })).toContain('could be a new')
})

it('changes the boot disk and the adapters of a clone by their position, and deletes its copies with it', async () => {
  const disks = ['root', 'data'].map(name => ({ name, size_gib: 1 }))
  await run('vm', { name: 'labelled', template: true, disks, nics: [{ name: 'front', network_id: 'nat' }] })
  const task = { name: 'enlarged', clone: { vm_id: 'labelled' }, power: 'off' }
  await run('vm', { ...task, disks: [{ size_gib: 2 }], nics: [{ network_id: 'nat' }] })
  expect(await run('vm', { ...task, disks: [{ size_gib: 3 }], nics: [{ network_id: 'uplink' }] })).toBe(true)
  expect((await vm('enlarged')).config).toMatchObject({ disks: [{ sizeGiB: 3 }, { sizeGiB: 1 }], nics: [{}] })
  const { disks: copies } = (await vm('enlarged')).config
  await run('vm', { name: 'enlarged', state: 'absent' })
  for (const { volumeId } of copies) expect(await exists(`volumes/${volumeId}`)).toBe(false)
})

it('checks the disks of a clone before it copies, and says when a name takes one of them', async () => {
  await run('vm', { name: 'plain', template: true, disks: [{ size_gib: 10 }] })
  const clone = { clone: { vm_id: 'plain' }, power: 'off' }
  for (const disk of [{ size_gib: 5 }, { provisioning: 'thick' }])
    expect(await run('vm', { ...clone, name: 'refused', disks: [disk] })).toContain('cannot be')
  expect(await exists('vms/refused')).toBe(false)
  const data = { name: 'data', size_gib: 50 }
  expect(await warningsOf('vm', { ...clone, name: 'grown', disks: [data] })).toContain('data is not a new disk')
  for (const isChanged of [true, false])
    expect(await run('vm', { ...clone, name: 'added', disks: [{}, data] })).toBe(isChanged)
  expect((await vm('added')).config.disks).toMatchObject([{ sizeGiB: 10 }, { name: 'data', sizeGiB: 50 }])
})

it('creates no VM for a mistyped name', async () => {
  const tasks = [
    { tags: ['patched'] },
    { power: 'off' },
    { power: 'running', wait_for_address: true },
    { description: 'Patched', protected: true },
    { reset: ['cdrom_image_id'] },
    { disks: [{ name: 'old', state: 'absent' }] },
  ]
  for (const options of tasks)
    expect(await run('vm', { name: 'dbbb', ...options })).toContain('There is no VM named dbbb')
  expect(await exists('vms/dbbb')).toBe(false)
})

it('creates a VM without devices if the task describes or declares it', async () => {
  const described = [{ cpus: 1 }, { memory_mib: 256 }, { firmware: 'bios' }, { cloud_init: {} }]
  for (const [index, options] of described.entries()) {
    expect(await warningsOf('vm', { name: `bare-${index}`, power: 'off', ...options })).toContain('without disks')
    expect(await exists(`vms/bare-${index}`)).toBe(true)
  }
  expect(await warningsOf('vm', { name: 'declared', state: 'present', power: 'off' })).toBeUndefined()
  expect(await exists('vms/declared')).toBe(true)
  expect(await run('vm', { name: 'only-named', _ansible_check_mode: true })).toBe(true)
})

it('shuts down for a volume that was attached, and deletes that only with keep_volumes: false', async () => {
  await run('volume', { name: 'precious', size_bytes: 2 ** 30 })
  const task = { name: 'holder', disks: [{ size_gib: 1 }, { volume_id: 'precious' }] }
  const powerTasks = async () =>
    (await api.get<{ items: Task[] }>('/api/v1/tasks?limit=200')).items.flatMap(({ kind, targets }) =>
      /^vm\.(stop|shutdown)$/.test(kind) && targets.some(({ name }) => name === 'holder') ? kind : [],
    )
  await run('vm', task)
  expect(await warningsOf('vm', { name: 'holder', state: 'absent' })).toContain('have been kept')
  expect(await exists('volumes/holder-disk-1')).toBe(false)
  expect(await powerTasks()).toEqual(['vm.shutdown'])
  expect(await run('vm', task)).toBe(true)
  await run('vm', { name: 'holder', state: 'absent', keep_volumes: false })
  expect(await exists('volumes/precious')).toBe(false)
  expect(await powerTasks()).toEqual(['vm.stop', 'vm.shutdown'])
})

it('names the accept_loss that a change needs, also in check mode', async () => {
  await run('security_group', { name: 'safe', tags: ['safe'] })
  await run('vm', { name: 'guarded', power: 'off', tags: ['safe'], nics: [{ network_id: 'uplink' }] })
  const task = { name: 'guarded', tags: [] }
  for (const more of [{}, { _ansible_check_mode: true }, { accept_loss: ['backup'] }])
    expect(await run('vm', { ...task, ...more })).toMatch(/guarded.* To accept this, set accept_loss: \[filter\]\.$/)
  const request = { method: 'PATCH', path: '/vms/guarded', body: { tags: [] } }
  expect(await run('api', request)).toContain('accept_loss: [filter]')
  for (const isChanged of [true, false]) expect(await run('vm', { ...task, accept_loss: ['filter'] })).toBe(isChanged)
  await run('vm', { name: 'guarded', tags: ['safe'] })
  expect(await run('api', { ...request, accept_loss: ['filter'] })).toBe(true)
})

it('gives a new clone other tags than its source is backed up by, and does not stop that in vain', async () => {
  const location = { type: 'nfs', server: 'nas.example', path: '/backups' }
  await run('backup_target', { name: 'vault', location, passphrase: 'a passphrase for the tests' })
  await run('backup_job', { name: 'golden', backup_target_id: 'vault', tags: ['golden'], schedule: { every: 'day' } })
  await run('vm', { name: 'golden', tags: ['golden'], disks: [{ size_gib: 1 }] })
  await run('vm_snapshot', { vm_id: 'golden', name: 'base' })
  const clone = { vm_id: 'golden', snapshot_id: 'base', linked: true }
  expect(await run('vm', { name: 'throwaway', power: 'off', tags: ['test'], clone })).toBe(true)
  expect(await run('vm', { name: 'golden', state: 'absent' })).toContain('Linked clones depend')
  expect((await vm('golden')).state).toMatchObject({ power: 'running', protections: ['backup'] })
})

it('applies other user data, and reports another image or file', async () => {
  const seeded = (text: string) => ({
    name: 'seeded',
    power: 'off',
    cloud_init: { user_data: `#!/bin/sh\necho ${text}\n` },
  })
  const root = { name: 'root', size_gib: 9, source_image_id: 'debian-13-cloud' }
  await run('vm', { ...seeded('one'), disks: [root] })
  expect(await run('vm', { ...seeded('two'), update_secrets: 'on_create' })).toBe(false)
  for (const isChanged of [true, false]) expect(await run('vm', seeded('two'))).toBe(isChanged)
  expect(await api.get('/api/v1/vms/seeded/cloud-init/user-data')).toEqual({ userData: '#!/bin/sh\necho two\n' })

  const first = isoWith({ label: 'ONE' })
  const image = { name: 'other', file: ansible.write('other.iso', first) }
  expect(await run('image', { ...image, checksum: 'ab'.repeat(32) })).toContain('does not match checksum')
  for (const isChanged of [true, false]) expect(await run('image', image)).toBe(isChanged)
  ansible.write('other.iso', isoWith({ label: 'TWO' }))
  expect(await warningsOf('image', image)).toContain('differs from the image other')
  expect(await run('image', { ...image, on_mismatch: 'fail' })).toContain('differs from the image other')
  expect(await run('image', { ...image, checksum: `sha256:${hash('sha256', first)}` })).toBe(false)
  const task = { name: 'seeded', disks: [{ ...root, source_image_id: 'other' }] }
  expect(await warningsOf('vm', task)).toContain('was created from debian-13-cloud')
  expect(await run('vm', { ...task, on_mismatch: 'fail' })).toContain('was created from debian-13-cloud')
})

it('check mode reports what the host would refuse', async () => {
  const task = { name: 'checked', nics: [{ network_id: 'nat' }], _ansible_check_mode: true }
  expect(await run('vm', { ...task, cpus: 9999 })).toContain('cpus must be at most')
  expect(await run('vm', { ...task, cpus: 3, pinned_cpus: '900-902' })).toEqual(expect.any(String))
  expect(await warningsOf('vm', { ...task, nics: [{ network_id: 'wan' }] })).toContain('There is no network named')
  expect(await run('vm', task)).toBe(true)
  expect(await exists('vms/checked')).toBe(false)
})

it('names the missing quotes when YAML has made a number of a time or a MAC address', async () => {
  const task = { name: 'evening', action: 'stop', tags: ['lab'], schedule: { every: 'day', time: 1140 } }
  for (const _ansible_check_mode of [true, false])
    expect(await run('schedule', { ...task, _ansible_check_mode })).toMatch(/time: .* 1140. Put it in quotes/)
  expect(await run('vm', { name: 'checked', nics: [{ network_id: 'nat', mac: 41135085296 }] })).toContain('in quotes')
})

it('the inventory keeps folders of the same name apart', async () => {
  for (const parent of ['Prod', 'Test']) {
    await run('folder', { name: parent })
    await run('folder', { name: 'Web', parent_id: parent })
    await run('vm', { name: `web-${parent}`, folder_id: `${parent}/Web`, power: 'off', disks: [] })
  }
  await run('folder', { name: 'Cache', parent_id: 'Prod/Web' })
  await run('vm', { name: 'cache', folder_id: 'Cache', power: 'off', disks: [] })
  await run('folder', { name: 'Cache', parent_id: 'Test/Web' })
  const inventory = (options = '') =>
    ansible.inventory(ansible.write('limiquantix.yml', `plugin: limiquantix.core.vms\n${options}`))
  const groups = await inventory()
  expect(groups).not.toHaveProperty('folder_web')
  expect(groups.folder_prod.hosts.sort()).toEqual(['cache', 'web-Prod'])
  expect(groups).toMatchObject({
    folder_prod_web: { hosts: ['web-Prod'] },
    folder_test_web: { hosts: ['web-Test'] },
    // The other folder of this name is empty.
    folder_cache: { hosts: ['cache'] },
    _meta: { hostvars: { cache: { lqx_folder: 'Prod/Web/Cache' } } },
  })
  expect((await inventory('subfolders: true')).folder_prod_web.hosts.sort()).toEqual(['cache', 'web-Prod'])
})

it('takes an NFS export in one piece', async () => {
  const task = { name: 'nas', source: { type: 'nfs', server: 'nas.example:/srv/vms' } }
  expect([await run('pool', task), await run('pool', task)]).toEqual([true, false])
})

it('replaces a token whose secret was in a lost response', async () => {
  using proxy = await lossyProxy(api)
  const access = { api_url: proxy.env.LQX_URL, api_fingerprint: proxy.env.LQX_FINGERPRINT }
  const { token } = await ansible.module('token', { ...access, name: 'lost', role: 'administrator' })
  expect(await api.as((token as { secret: string }).secret).get('/api/v1/tokens?exactName=lost')).toMatchObject({
    total: 1,
  })
})

it('creates a VM once when the response is lost and lists lag', async () => {
  using proxy = await lossyProxy(api, ['vms', 'tasks'])
  const access = { api_url: proxy.env.LQX_URL, api_fingerprint: proxy.env.LQX_FINGERPRINT }
  expect(await run('vm', { ...access, name: 'unlisted', disks: [] })).toBe(true)
  expect(await run('vm', { name: 'unlisted', state: 'absent' })).toBe(true)
})

it('trusts only the pinned certificate or key, and says what a task lacks', async () => {
  const key = new X509Certificate(api.pinned.ca).publicKey.export({ type: 'spki', format: 'der' })
  expect(await run('host_info', { api_fingerprint: `sha256//${hash('sha256', key, 'base64')}` })).toBe(false)
  expect(await run('host_info', { api_fingerprint: 'ab'.repeat(32) })).toContain('has another fingerprint')
  expect(await run('host_info', { api_fingerprint: '' })).toContain('is not trusted')
  expect(await run('user', { name: 'ada' })).toContain('also specify: role, password')
})

it('the inventory has addresses, and never evaluates a description', async () => {
  await run('vm', { name: 'listed', tags: ['Web shop'], nics: [{ network_id: 'nat' }], wait_for_subnet: '0.0.0.0/0' })
  expect(await run('api', { method: 'PATCH', path: '/vms/listed', body: { description: '{{ 6 * 7 }}' } })).toBe(true)
  const file = ansible.write(
    'limiquantix.yml',
    'plugin: limiquantix.core.vms\ncompose: {note: lqx_config.description}\n',
  )
  const { tag_web_shop, _meta } = await ansible.inventory(file)
  expect(tag_web_shop.hosts).toEqual(['listed'])
  expect(_meta.hostvars.listed).toMatchObject({
    ansible_host: (await vm('listed')).state.addresses[0],
    note: '{{ 6 * 7 }}',
  })
  expect(_meta.hostvars).not.toHaveProperty('source')
})

it('never takes the VM of another project for its own', async () => {
  for (const [index, name] of ['acme', 'zenith'].entries()) {
    await api.post('/api/v1/projects', { name })
    await api.post('/api/v1/networks', { name: 'lan', projectId: name, config: { type: 'bridged', vlan: 70 + index } })
    const task = { name: 'twin', project_id: name, power: 'off', nics: [{ network_id: 'lan' }] }
    expect([await run('vm', task), await run('vm', task), await run('vm', { name: 'twin', state: 'absent' })]).toEqual([
      true,
      false,
      false,
    ])
  }
  expect([await exists('vms/acme:twin'), await exists('vms/zenith:twin')]).toEqual([true, true])
})
