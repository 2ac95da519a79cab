import { hash } from 'node:crypto'
import { rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Task, Vm } from '../../mgmt/api-types.ts'
import { isoWith, partitioned } from '../../mgmt/src/testing/files.ts'
import type { ApiClient } from '../../tests/lib/api.ts'
import {
  currentProvider,
  KNOWN_AFTER_APPLY,
  ProtocolClient,
  releasedProvider,
} from '../../tests/lib/automation/protocol.ts'
import { accessTo, type Environment } from '../../tests/lib/automation/workspace.ts'
import { SimService } from '../../tests/lib/service.ts'
import { taskDone } from '../../tests/lib/tasks.ts'
import type { Values } from '../resources/model.ts'

let service: SimService
let api: ApiClient
let env: Environment
const provider = currentProvider()

beforeAll(async () => {
  service = await SimService.start({ seed: 1 })
  api = await service.setUp()
  env = await accessTo(api)
}, 600_000)
afterAll(() => service?.stop())

const run = async (path: string, body: object) => await taskDone(api, await api.post(`/api/v1/${path}`, body))
const configOf = async (name: string) => (await api.get<Vm>(`/api/v1/vms/${name}`)).config
const exists = async (path: string) => (await api.call('GET', `/api/v1/${path}`)).status === 200

async function resource(type: string, base: Values) {
  const client = await new ProtocolClient(type).use(provider, env)
  const plan = (config: Values, how?: 'replace' | 'taint') => client.plan({ ...base, ...config }, how)
  return {
    client,
    plan,
    refusal: async (config: Values) => (await plan(config)).errors.join(),
    /** Returns all warnings, and expects no difference afterwards. */
    async apply(config: Values, how?: 'replace' | 'taint') {
      const planned = await plan(config, how)
      const warnings = [...planned.warnings, ...(await planned.apply())]
      const { before, after } = await plan(config)
      expect(after).toEqual(before)
      return warnings.join()
    },
  }
}
const vm = (name: string, base: Values = {}) => resource('vm', { name, power: 'off', ...base })

describe('a replacement', () => {
  const root = { name: 'root', size_gib: 9, source_image_id: 'debian-13-cloud' }
  const data = { name: 'data', size_gib: 2 }

  const ACCEPTED = { accept_loss: ['data'] }
  const volumesOf = async (name: string) => (await configOf(name)).disks.map(({ volumeId }) => volumeId)
  const powerTasksOf = async (name: string) =>
    (await api.get<{ items: Task[] }>('/api/v1/tasks?limit=200')).items.flatMap(({ kind, targets }) =>
      /^vm\.(stop|shutdown)$/.test(kind) && targets.some(each => each.name === name) ? kind : [],
    )
  beforeAll(async () => {
    const file = join(service.stateDir, 'next.qcow2')
    writeFileSync(file, partitioned(2 ** 20))
    await (await resource('image', { name: 'next', file })).apply({})
  })

  it('names the disks that it deletes, and an image that does not exist', async () => {
    const web = await vm('mistyped')
    await web.apply({ disks: [root, data] })
    const { action, warnings } = await web.plan({ disks: [{ ...root, source_image_id: 'typo' }, data] })
    expect(action).toBe('replace')
    expect(warnings).toEqual([
      'Replacing mistyped deletes these disks with their data: root (9 GiB): The new VM gets data (2 GiB).',
      expect.stringContaining('There is no image "typo"'),
    ])
  })

  it('shuts the VM down, and carries over, grows and moves the disk whose source is unchanged', async () => {
    const web = await vm('rebuilt', { power: 'running' })
    await web.apply({ disks: [root, data] })
    const [first, second] = await volumesOf('rebuilt')
    const { id: poolId } = await api.get<{ id: string }>('/api/v1/pools/shared')
    await web.apply({
      disks: [
        { ...root, source_image_id: 'next' },
        { ...data, size_gib: 3, pool_id: 'shared' },
      ],
    })
    expect((await configOf('rebuilt')).disks).toMatchObject([
      { name: 'root' },
      { volumeId: second, sizeGiB: 3, poolId },
    ])
    expect(await exists(`volumes/${first}`)).toBe(false)
    expect(await api.get(`/api/v1/volumes/${second}`)).toMatchObject({ config: { description: '' } })
    expect(await powerTasksOf('rebuilt')).toEqual(['vm.shutdown'])
    await web.client.destroy()
    expect(await exists(`volumes/${second}`)).toBe(false)
    expect(await powerTasksOf('rebuilt')).toEqual(['vm.stop', 'vm.shutdown'])
  })

  it('leaves the disk to the next run if the new VM cannot be created', async () => {
    const web = await vm('resumed')
    await web.apply({ disks: [root, data] })
    const [, second] = await volumesOf('resumed')
    await expect(web.apply({ disks: [{ ...root, source_image_id: 'typo' }, data] })).rejects.toThrow('typo')
    await web.apply({ disks: [root, data] })
    expect((await volumesOf('resumed'))[1]).toBe(second)
  })

  it.each([
    [
      'root (9 GiB), because this run creates or replaces its image',
      [{ ...root, source_image_id: KNOWN_AFTER_APPLY }, data],
    ],
    ['data (2 GiB), because it is not in disks', [root]],
    ['data (2 GiB), because it cannot shrink', [root, { ...data, size_gib: 1 }]],
    ['data (2 GiB), because it gets another image', [root, { ...data, source_image_id: 'next' }]],
    ['data (2 GiB), because it gets another provisioning', [root, { ...data, provisioning: 'thick' }]],
    ['root (9 GiB), because it is not in disks', KNOWN_AFTER_APPLY],
  ])('is refused if it would delete %s', async (message, disks) => {
    const web = await vm('guarded')
    await web.apply({ disks: [root, data] })
    expect(await web.refusal({ disks, serial_number: 'B' })).toContain(message)
    expect((await web.plan({ disks, serial_number: 'B', ...ACCEPTED })).action).toBe('replace')
    await web.client.destroy()
  })

  it('is refused if it would delete snapshots', async () => {
    const web = await vm('saved')
    await web.apply({ disks: [data] })
    await run('vms/saved/snapshots', { name: 'monday' })
    expect(await web.refusal({ disks: [data], serial_number: 'B' })).toContain('would delete the snapshots monday')
  })

  it('keeps the disks of a tainted VM that it cannot carry over', async () => {
    const web = await vm('tainted')
    await web.apply({ disks: [root, data] })
    const [first, second] = await volumesOf('tainted')
    expect(await web.apply({ disks: [{ ...root, source_image_id: 'next' }, data] }, 'taint')).toContain(
      `kept: ${first}`,
    )
    expect((await volumesOf('tainted'))[1]).toBe(second)
  })

  it('gives a clone of another source the disk that was added to it', async () => {
    for (const name of ['gold', 'silver']) await run('vms', { name, disks: [{ sizeGiB: 1, poolId: 'shared' }] })
    const copy = await vm('recloned', { disks: [{}, data] })
    await copy.apply({ clone: { vm_id: 'gold' } })
    const [first, second] = await volumesOf('recloned')
    expect(await copy.refusal({ clone: { vm_id: KNOWN_AFTER_APPLY } })).toContain('a clone gets a new copy')
    await copy.apply({ clone: { vm_id: 'silver' } })
    expect((await volumesOf('recloned'))[1]).toBe(second)
    expect(await exists(`volumes/${first}`)).toBe(false)
  })

  it('is not needed to rename a disk, and removing one needs the loss to be accepted', async () => {
    const web = await vm('renaming')
    await web.apply({ disks: [root, data] })
    const volumes = await volumesOf('renaming')
    await web.apply({ disks: [root, { ...data, name: 'store' }] })
    expect((await configOf('renaming')).disks[1]).toMatchObject({ name: 'store', volumeId: volumes[1] })
    for (const disks of [[root], [root, { name: 'other', size_gib: 3 }]])
      expect(await web.refusal({ disks })).toContain('store of renaming would be deleted with its data')
    expect(await web.apply({ disks: [root], ...ACCEPTED })).toContain('will be deleted with its data')
    expect(await exists(`volumes/${volumes[1]}`)).toBe(false)
  })

  it.each([
    ['vm.shutdown', { keep_volumes: true }],
    ['vm.stop', { keep_volumes: true, force_stop: true }],
  ])('and destroying end a paused guest with %s for %j', async (task, config) => {
    const name = task.replace('.', '-')
    const web = await vm(name, { power: null })
    await web.apply({ disks: [data], ...config })
    await run(`vms/${name}/actions/pause`, {})
    await web.client.destroy()
    expect(await powerTasksOf(name)).toEqual([task])
  })

  it.each(['replace', 'taint'] as const)('hands over a disk with a volume_id, or keeps all (%s)', async how => {
    const web = await vm(`handed-${how}`)
    await web.apply({ disks: [root, data] })
    const [first, second] = (await configOf(`handed-${how}`)).disks
    const disks = [root, { ...data, volume_id: second?.volumeId }]
    expect(await web.apply({ disks, ...ACCEPTED }, how)).toBe('')
    const [third, attached] = (await configOf(`handed-${how}`)).disks
    expect(attached?.volumeId).toBe(second?.volumeId)
    expect(await exists(`volumes/${first?.volumeId}`)).toBe(false)
    expect(await web.apply({ disks, keep_volumes: true, ...ACCEPTED }, how)).toContain(
      `have been kept: ${third?.volumeId}`,
    )
    expect(web.client.state?.deleted_with_vm).toEqual([])
  })
})

describe('a clone', () => {
  const clone = (source: string, more: Values = {}) => ({ clone: { vm_id: source, ...more } })
  beforeAll(async () => {
    await run('vms', { name: 'three', disks: [10, 20, 30].map((sizeGiB, at) => ({ name: `disk${at}`, sizeGiB })) })
    await run('vms', { name: 'plain', disks: [{ sizeGiB: 10 }], nics: [{ networkId: 'nat' }], cloudInit: {} })
  })

  it.each([
    [[{ name: 'root', size_gib: 20 }], 'omits the disk that the clone boots from'],
    [[{ name: 'disk1' }], 'disk0 (10 GiB), disk1 (20 GiB), disk2 (30 GiB)'],
    [[], 'omits the disk that the clone boots from'],
    [[{ size_gib: 10 }, { size_gib: 30 }], 'does not say which disks of the source to keep'],
    [[{ name: 'disk0', size_gib: 5 }], 'size_gib must be at least 10'],
    [[{ name: 'disk0', provisioning: 'thick' }], 'provisioning must be "thin"'],
    [[{ name: 'disk0' }, { name: 'logs' }], 'size_gib is required for a new disk'],
  ])('is refused in the plan with the disks %j', async (disks, message) => {
    expect(await (await vm('refused', clone('three'))).refusal({ disks })).toContain(message)
  })

  it('is refused with a setting that only a new VM takes', async () => {
    const copy = await vm('refused', clone('three'))
    expect(await copy.refusal({ serial_number: 'A1' })).toContain('serial_number cannot be used with clone')
  })

  it('shows the disks that it gets, and those that it drops', async () => {
    const copy = await vm('fewer', clone('three'))
    expect((await copy.plan({})).after.disks).toMatchObject([{ name: 'disk0' }, { name: 'disk1' }, { name: 'disk2' }])
    const disks = [{ name: 'disk0' }, { name: 'disk2' }]
    expect((await copy.plan({ disks })).warnings).toEqual([expect.stringContaining('not have the disk disk1 (20 GiB)')])
    await copy.apply({ disks })
    expect((await configOf('fewer')).disks).toMatchObject([{ sizeGiB: 10 }, { sizeGiB: 30 }])
    await (await vm('whole', clone('three'))).apply({})
  })

  it('warns of an image that has no effect, and of the adapters that a shorter list drops', async () => {
    await run('vms', { name: 'dual', disks: [{ sizeGiB: 9 }], nics: [{ networkId: 'nat' }, { networkId: 'nat' }] })
    const copy = await vm('single', clone('dual'))
    const warnings = await copy.apply({
      disks: [{ source_image_id: 'debian-13-cloud' }],
      nics: [{ network_id: 'uplink' }],
    })
    expect(warnings).toContain('source_image_id does not change the copy')
    expect(warnings).toContain('will not have the network adapter 2')
  })

  it('is checked against its snapshot', async () => {
    await run('vms', { name: 'renamed', disks: [{ name: 'old', sizeGiB: 1 }] })
    await run('vms/renamed/snapshots', { name: 'Before' })
    await api.call('PATCH', '/api/v1/vms/renamed/disks/old', { body: { name: 'new' } })
    const copy = await vm('earlier', clone('renamed', { snapshot_id: 'before' }))
    expect(await copy.refusal({ disks: [{ name: 'new', size_gib: 1 }] })).toContain('Those of renamed are: old')
  })

  it('warns when a name takes the unnamed disk of its source, and adds one after a placeholder', async () => {
    const data = { name: 'data', size_gib: 50 }
    const copy = await vm('added', clone('plain'))
    expect((await copy.plan({ disks: [data] })).warnings.join()).toContain('data is not a new disk')
    const nics = [{ network_id: 'uplink', ip_config: { addresses: ['192.0.2.7/24'] } }]
    expect(await copy.apply({ disks: [{}, data], nics, cloud_init: {} })).toBe('')
    expect(await configOf('added')).toMatchObject({
      disks: [{ sizeGiB: 10 }, { name: 'data', sizeGiB: 50 }],
      cloudInit: { network: { addresses: ['192.0.2.7/24'] } },
    })
  })
})

it('leaves a disk that something else has added, until an entry identifies it', async () => {
  const node = await vm('node')
  const disks = [{ size_gib: 10 }]
  await node.apply({ disks })
  await run('vms/node/disks', { sizeGiB: 5 })
  const volumeId = (await configOf('node')).disks[1]?.volumeId
  expect((await node.plan({ disks })).action).toBe('none')
  expect(await node.refusal({ disks: [...disks, { size_gib: 5 }] })).toContain(`Set volume_id = "${volumeId}"`)
  await node.apply({ disks: [...disks, { volume_id: volumeId, size_gib: 6 }] })
  expect((await configOf('node')).disks).toMatchObject([{}, { volumeId, sizeGiB: 6 }])
  await node.apply({ disks })
  expect((await configOf('node')).disks).toHaveLength(1)
  expect(await exists(`volumes/${volumeId}`)).toBe(true)
})

it.each([
  ['image', { source_image_id: 'debian-13-cloud' }],
  ['limits', { limits: { iops: 100 } }],
])('follows two disks of one size that are swapped, by their %s', async (name, values) => {
  const web = await vm(`swapped-${name}`)
  const plain = { size_gib: 9 }
  const special = { ...plain, ...values }
  await web.apply({ disks: [special, plain] })
  const { disks } = await configOf(`swapped-${name}`)
  if (name === 'image')
    expect(await web.refusal({ disks: [plain, { ...special, size_gib: 12 }] })).toContain('does not say which')
  await web.apply({ disks: [plain, special] })
  expect(web.client.state?.disks).toMatchObject(disks.toReversed().map(({ id }) => ({ id })))
  expect((await configOf(`swapped-${name}`)).disks).toEqual(disks)
})

it('does not enlarge a disk whose entry has made way for an unnamed one', async () => {
  await run('volumes', { name: 'precious', sizeBytes: 2 ** 30 })
  const root = { name: 'root', size_gib: 1 }
  for (const [index, second] of [{ name: 'data', size_gib: 1 }, { volume_id: 'precious' }].entries()) {
    const web = await vm(`exchanged-${index}`)
    await web.apply({ disks: [root, second] })
    expect(await web.refusal({ disks: [root, { size_gib: 5 }] })).toContain('does not say which')
  }
})

it('manages the devices that a VM had when it was imported', async () => {
  await run('vms', { name: 'found', disks: ['a', 'b'].map(name => ({ name, sizeGiB: 1 })) })
  const found = await vm('found')
  await found.client.import('found')
  await run('vms/found/disks', { name: 'c', sizeGiB: 1 })
  await found.apply({ disks: [{ name: 'a' }] })
  expect((await configOf('found')).disks).toMatchObject([{ name: 'a' }, { name: 'c' }])
})

it('warns of the disks that a list which is not known yet may delete', async () => {
  const web = await vm('deferred')
  await web.apply({ disks: [{ name: 'root', size_gib: 1 }] })
  expect((await web.plan({ disks: KNOWN_AFTER_APPLY })).warnings.join()).toContain('root of deferred may be deleted')
})

it('never hands a static address to another adapter because only nics has changed', async () => {
  const [a, b, c] = ['a', 'b', 'c'].map(name => ({ name, network_id: 'uplink' }))
  const [first, second, third] = [1, 2, 3].map(host => ({ addresses: [`192.0.2.${host}/24`] }))
  const router = await vm('router', { cloud_init: { network: first, other_networks: [second, third] } })
  await router.apply({ nics: [a, b, c] })
  expect(await router.refusal({ nics: [a, c] })).toContain('has more addresses than the VM has network adapters')
  expect(await router.refusal({ nics: [a, c, b] })).toContain('would change from 192.0.2.3/24 to 192.0.2.2/24')
  expect(await router.refusal({ nics: [a, b, { ...c, ip_config: first }] })).toContain('other addresses than ip_config')
  await router.apply({
    nics: [
      { ...c, ip_config: third },
      { ...a, ip_config: first },
    ],
    cloud_init: {},
  })
  expect((await configOf('router')).cloudInit).toMatchObject({ network: first, otherNetworks: [third] })
})

it('keeps the addresses of a VM known, unless its power or its adapters change', async () => {
  const web = await vm('known', { power: 'running', nics: [{ network_id: 'nat' }], wait_for_subnet: '0.0.0.0/0' })
  await web.apply({})
  const addressesAfter = async (config: Values) =>
    ((await web.plan(config)).after.state as Values | undefined)?.addresses
  for (const config of [{ tags: ['a'] }, { memory_mib: 4096 }, { nics: [{ network_id: 'nat', name: 'front' }] }]) {
    // The guest may report a further address at any time.
    const { before, after } = await web.plan(config)
    const [known, planned] = [before, after].map(values => (values.state as Values | undefined)?.addresses)
    expect([planned, planned]).toEqual([known, expect.arrayContaining([expect.any(String)])])
  }
  for (const config of [{ power: 'off' }, { nics: [{ network_id: 'uplink' }] }, { wait_for_subnet: '2001:db8::/32' }])
    expect(await addressesAfter(config)).toBeUndefined()
  expect(await web.refusal({ wait_for_subnet: '10.0.0.0' })).toContain('must be a subnet')
  await web.apply({ tags: ['a'] })
})

it('applies a change of user_data, and reports one of user_data_wo', async () => {
  const web = await vm('seeded')
  const script = (text: string) => `#!/bin/sh\necho ${text}\n`
  const onHost = async () => (await api.get<Values>('/api/v1/vms/seeded/cloud-init/user-data')).userData
  for (const text of ['one', 'two']) {
    await web.apply({ cloud_init: { user_data: script(text) } })
    expect(await onHost()).toBe(script(text))
  }
  await api.change('PATCH', '/api/v1/vms/seeded', { cloudInit: { userData: script('by hand') } })
  expect((await web.plan({ cloud_init: { user_data: script('two') } })).action).toBe('update')
  await web.apply({ cloud_init: {} })
  expect(await onHost()).toBe('')
  const hidden = { cloud_init: { user_data_wo: script('secret') } }
  expect((await web.plan(hidden)).warnings.join()).toContain('user_data_wo differs')
  expect(await web.apply({ ...hidden, secrets_version: 2 })).toBe('')
  expect(await onHost()).toBe(script('secret'))
  expect(JSON.stringify(web.client.state)).not.toContain('echo secret')
})

it('uploads an image again when its file changes, unless a checksum pins it', async () => {
  const file = join(service.stateDir, 'tools.iso')
  const [first, second] = ['ONE', 'TWO'].map(label => isoWith({ label })) as [Buffer, Buffer]
  const image = await resource('image', { name: 'tools', file })
  writeFileSync(file, first)
  await expect(image.apply({ checksum: hash('sha256', second) })).rejects.toThrow('does not match checksum')
  await image.apply({})
  writeFileSync(file, second)
  expect((await image.plan({ checksum: hash('sha256', first) })).action).toBe('update')
  expect(await image.apply({})).toContain('differs from the image tools')
  expect(await api.get('/api/v1/images/tools')).toMatchObject({ state: { sha256: hash('sha256', second) } })
  rmSync(file)
  expect((await image.plan({})).action).toBe('none')
})

it('only warns about the changed file of an image that a released provider has uploaded', async () => {
  const config = { name: 'earlier', file: join(service.stateDir, 'earlier.iso') }
  writeFileSync(config.file, isoWith({ label: 'THREE' }))
  const client = await new ProtocolClient('image').use(await releasedProvider('e51e611c'), env)
  await (await client.plan(config)).apply()
  writeFileSync(config.file, isoWith({ label: 'FOUR' }))
  await client.use(provider, env)
  expect(await client.plan(config)).toMatchObject({ action: 'none', warnings: [expect.stringContaining('differs')] })
}, 120_000)
