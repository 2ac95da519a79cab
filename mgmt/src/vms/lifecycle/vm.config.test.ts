import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { NewDisk } from '../../model/vms/device-config.schema.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { type ApiClient, apiClient } from '../../testing/api-client.ts'
import { type TestApp, testApp } from '../../testing/app.ts'

const GIB = 1024 ** 3
const MERGE = { 'content-type': 'application/merge-patch+json' }

let host: TestApp
let api: ApiClient
let networkId: string
let imageId: string
let count = 0

beforeAll(async () => {
  host = await testApp({ host: 'alpha', seed: 1 })
  api = apiClient(host, await host.token('administrator'))
  networkId = await api.idOf('/networks', 'nat')
  imageId = await api.idOf('/images', 'debian-13-cloud')
})
afterAll(() => host.close())

const create = (body: object = {}) => api.createVm({ name: `vm-${++count}`, ...body })
const read = (vm: Vm): Promise<Vm> => api.get(`/vms/${vm.id}`)
const etagOf = async (vm: Vm) => (await api.send('GET', `/vms/${vm.id}`)).headers.etag
const patch = (vm: Vm, body: object, headers?: object) => api.send('PATCH', `/vms/${vm.id}`, body, headers)
async function patched(vm: Vm, body: object, headers?: object): Promise<Vm['config']> {
  const response = await patch(vm, body, headers)
  expect(response.statusCode, response.body).toBe(200)
  return response.json().config
}
const start = (vm: Vm) => api.completed(api.send('POST', `/vms/${vm.id}/actions/start`))

describe('names of disks and network adapters', () => {
  const named = () => ({ disks: [{ name: 'root', sizeGiB: 1 }], nics: [{ name: 'front', networkId }] })

  test('are set at creation, added, changed, removed and cloned', async () => {
    const vm = await create(named())
    await api.completed(api.send('POST', `/vms/${vm.id}/disks`, { name: 'data', sizeGiB: 1 }))
    await api.send('POST', `/vms/${vm.id}/nics`, { name: 'back', networkId })
    await api.send('PATCH', `/vms/${vm.id}/disks/${vm.config.disks[0]?.id}`, { name: 'system' })
    await api.send('PATCH', `/vms/${vm.id}/nics/${vm.config.nics[0]?.id}`, { name: null })
    const cloneId = await api.completed(api.send('POST', `/vms/${vm.id}/actions/clone`, { name: 'named-clone' }))
    for (const id of [vm.id, cloneId]) {
      const { config }: Vm = await api.get(`/vms/${id}`)
      expect([...config.disks, ...config.nics].map(({ name }) => name)).toEqual(['system', 'data', undefined, 'back'])
    }
  })

  test('are unique in their VM, whatever the case, and never look like an id', async () => {
    const vm = await create(named())
    const twice = { name: 'twice', disks: ['a', 'A'].map(name => ({ name, sizeGiB: 1 })) }
    const codes = [
      await api.send('POST', '/vms', twice),
      await api.send('POST', `/vms/${vm.id}/disks`, { name: 'ROOT', sizeGiB: 1 }),
      await api.send('POST', `/vms/${vm.id}/nics`, { name: 'Front', networkId }),
      await api.send('POST', `/vms/${vm.id}/nics`, { name: vm.id, networkId }),
    ].map(response => response.json().code)
    expect(codes).toEqual(['name_taken', 'name_taken', 'name_taken', 'invalid_request'])
  })
})

test('a disk reports the image, pool and current size of its volume', async () => {
  const vm = await create({ disks: [{ sizeGiB: 4, imageId }, { sizeGiB: 5, sourceImageId: imageId }, { sizeGiB: 1 }] })
  const poolId = await api.idOf('/pools', 'local')
  expect(vm.config.disks.map(disk => [disk.sizeGiB, disk.sourceImageId, disk.poolId])).toEqual([
    [4, imageId, poolId],
    [5, imageId, poolId],
    [1, undefined, poolId],
  ])
  const grown = await api.send('PATCH', `/volumes/${vm.config.disks[0]?.volumeId}`, { sizeBytes: 6.5 * GIB })
  expect(grown.json().config.sourceImageId).toBe(imageId)
  expect((await read(vm)).config.disks[0]?.sizeGiB).toBe(7)
})

test('the config is not built again for each list, also with disks and an image in the CD drive', async () => {
  const { items } = await api.get('/images')
  const iso = items.find(({ state }: { state: { kind: string } }) => state.kind === 'iso')
  const { id } = await create({ disks: [{ sizeGiB: 1 }], cdromImageId: iso.id })
  const shown = () => host.deps.features.vms.service.get(id).vm.config
  expect(shown()).toBe(shown())
})

describe('cloud-init', () => {
  const network = { addresses: ['192.0.2.10/24'], gateways: ['192.0.2.1'], nameServers: [] }
  const cloudInit = {
    user: 'ops',
    password: 'secret',
    hostName: 'shop',
    packages: ['git'],
    userData: '#!/bin/sh\n',
    network,
  }

  test('is replaced by plain JSON, except for its secrets', async () => {
    const config = await patched(await create({ cloudInit }), { cloudInit: { user: 'eve' } })
    expect(config.cloudInit).toMatchObject({
      user: 'eve',
      packages: [],
      network: null,
      hasPassword: true,
      hasUserData: true,
    })
  })

  test('is merged by a merge patch, in which null removes', async () => {
    const vm = await create({ cloudInit, startOrder: { position: 3, delaySeconds: 9 } })
    const change = { cloudInit: { network: { nameServers: ['192.0.2.53'] } }, startOrder: { position: 4 } }
    expect(await patched(vm, change, MERGE)).toMatchObject({
      cloudInit: {
        user: 'ops',
        hostName: 'shop',
        packages: ['git'],
        hasPassword: true,
        network: { ...network, nameServers: ['192.0.2.53'] },
      },
      startOrder: { position: 4, delaySeconds: 9 },
    })
    const removed = await patched(
      vm,
      { cloudInit: { password: null, userData: null, packages: null, network: null } },
      MERGE,
    )
    expect(removed.cloudInit).toMatchObject({
      user: 'ops',
      hasPassword: false,
      hasUserData: false,
      packages: [],
      network: null,
    })
    expect((await patch(vm, { cloudInit: { colour: 'red' } }, MERGE)).statusCode).toBe(400)
    expect((await api.send('PATCH', `/networks/${networkId}`, {}, MERGE)).statusCode).toBe(415)
  })

  test('is removed by null while the VM is off', async () => {
    const [off, running] = [await create({ cloudInit }), await create({ cloudInit, start: true })]
    expect(await patched(off, { cloudInit: null })).not.toHaveProperty('cloudInit')
    expect((await read(off)).state.problem).toBeNull()
    expect((await patch(running, { cloudInit: null })).json()).toMatchObject({ details: { power: 'running' } })
  })
})

test('optional settings have effective values, and null resets them', async () => {
  const vm = await create({ nics: [{ networkId }], disks: [{ sizeGiB: 1 }] })
  const defaults = { watchdog: 'reset', cpuLimitPercent: 100, maxCpus: 8, protected: false, restartElsewhere: true }
  expect(vm.config).toMatchObject({ ...defaults, folderId: null, nics: [{ connected: true }], disks: [{ limits: {} }] })
  const chosen = { watchdog: 'pause', cpuLimitPercent: 50, maxCpus: 4, protected: true, restartElsewhere: false }
  expect(await patched(vm, chosen)).toMatchObject(chosen)
  expect(await patched(vm, Object.fromEntries(Object.keys(chosen).map(key => [key, null])))).toMatchObject(defaults)

  const windows = await create({ guestType: 'windows', firmware: 'uefi', tpm: false, maxCpus: 6 })
  const reset = await patched(windows, { tpm: null, maxCpus: null })
  expect([reset.tpm, reset.maxCpus]).toEqual([true, undefined])
})

describe('a config that was read', () => {
  const full = () => ({
    guestType: 'other',
    serialNumber: 'S-1',
    tags: ['a', 'b', 'a'],
    disks: [
      { name: 'root', sizeGiB: 4, imageId },
      { sizeGiB: 1, bus: 'nvme', limits: { iops: 100 } },
    ],
    nics: [{ name: 'front', networkId, model: 'vmxnet3', connected: false }, { networkId }],
    cloudInit: { packages: ['git'] },
  })

  test('can be sent back, and nothing is written', async () => {
    const vm = await create({ ...full(), cloudInit: { password: 'secret' } })
    expect(vm.config.tags).toEqual(['a', 'b'])
    const etag = await etagOf(vm)
    const responses = [
      await patch(vm, { name: vm.name, ...vm.config }),
      await patch(vm, vm.config, MERGE),
      await api.send('PATCH', `/vms/${vm.id}/nics/${vm.config.nics[1]?.id}`, { connected: true }),
      await api.send('PATCH', `/vms/${vm.id}/disks/${vm.config.disks[0]?.id}`, { bus: 'virtio' }),
    ]
    expect(responses.map(({ statusCode, headers }) => [statusCode, headers.etag])).toEqual(Array(4).fill([200, etag]))
    expect(await read(vm)).toEqual(vm)
  })

  test('can be sent back with changed devices', async () => {
    const vm = await create(full())
    const [root, second] = vm.config.disks
    const disks = [
      { name: 'ROOT', bus: 'sata' },
      { ...second, name: 'data', limits: {} },
    ]
    const nics = vm.config.nics.map(nic => ({ ...nic, connected: true }))
    const config = await patched(vm, { ...vm.config, disks, nics })
    expect(config.disks).toEqual([{ ...root, name: 'ROOT', bus: 'sata' }, disks[1]])
    expect(config.nics).toEqual(nics)
    await start(vm)
    expect((await patch(vm, { disks: vm.config.disks })).json().message).toMatch(/shut it down to change the bus/)
  })

  test('is refused with changes that a PATCH cannot make', async () => {
    const vm = await create(full())
    const { disks, nics } = vm.config
    const changes = {
      disks: { disks: disks.slice(1) },
      nics: { nics: nics.toReversed() },
      'disks.0.sizeGiB': { disks: [{ ...disks[0], sizeGiB: 9 }, disks[1]] },
      'nics.1.mac': { nics: [nics[0], { ...nics[1], mac: '52:54:00:00:00:01' }] },
      serialNumber: { serialNumber: 'S-2' },
    }
    for (const [field, change] of Object.entries(changes))
      expect((await patch(vm, { cpus: 4, ...change })).json()).toMatchObject({
        code: 'invalid_request',
        details: { field },
      })
    expect(await read(vm)).toEqual(vm)
  })

  test('creates the VM again, with its volumes', async () => {
    const vm = await create(full())
    await api.completed(api.send('DELETE', `/vms/${vm.id}?deleteVolumes=false`))
    const again = await create({ ...vm.config, protected: true })
    // The serial number of a disk follows from its id.
    const withoutId = ({ id: _, serial: __, ...device }: { id: string; serial?: string | undefined }) => device
    const comparable = ({ config: { generationId: _, disks, nics, cloudInit, ...config } }: Vm) => ({
      ...config,
      devices: [...disks, ...nics].map(withoutId),
      packages: cloudInit?.packages,
    })
    const disks = vm.config.disks.map(disk => ({ ...disk, attached: true }))
    expect(comparable(again)).toEqual(comparable({ ...vm, config: { ...vm.config, disks, protected: true } }))
    expect((await api.send('DELETE', `/vms/${again.id}`)).json().message).toMatch(/protected/)
  })
})

describe('an existing volume in a new VM', () => {
  const newVolume = () => api.completed(api.send('POST', '/volumes', { name: `volume-${++count}`, sizeBytes: GIB }))
  const codeOf = async (disks: object[]) => (await api.send('POST', '/vms', { name: 'refused', disks })).json().code

  test('must be free, listed once, and as described', async () => {
    const volumeId = await newVolume()
    expect(await codeOf([{ volumeId }, { volumeId }])).toBe('invalid_request')
    expect(await codeOf([{ volumeId, sizeGiB: 2 }])).toBe('invalid_request')
    expect(await codeOf([{}])).toBe('invalid_request')
    await create({ disks: [{ volumeId }] })
    expect(await codeOf([{ volumeId }])).toBe('in_use')
  })

  test('survives a creation that fails', async () => {
    const volumeId = await newVolume()
    const { taskId } = (
      await api.send('POST', '/vms', { name: 'error-nospace', disks: [{ volumeId }, { sizeGiB: 1 }] })
    ).json()
    expect((await api.get(`/tasks/${taskId}?wait=60`)).status).toBe('failed')
    expect((await api.get(`/volumes/${volumeId}`)).state).toMatchObject({ phase: 'ready', attachedTo: null })
  })
})

test('a refused power action names the power state', async () => {
  const vm = await create()
  const act = async (action: string) => (await api.send('POST', `/vms/${vm.id}/actions/${action}`)).json()
  expect(await act('stop')).toMatchObject({ code: 'illegal_state', details: { power: 'off' } })
  await start(vm)
  expect(await act('start')).toMatchObject({ code: 'illegal_state', details: { power: 'running' } })
})

test('a change that waits for a restart is reported until a reboot applies it', async () => {
  const vm = await create({ start: true })
  const { state } = (await patch(vm, { tpm: true })).json()
  expect(state).toMatchObject({ restartRequired: true, pending: [{ name: 'TPM', now: 'off', next: 'on' }] })
  await api.completed(api.send('POST', `/vms/${vm.id}/actions/reboot`))
  expect((await read(vm)).state).toMatchObject({ power: 'running', restartRequired: false, pending: [] })
})

describe('a dry run', () => {
  test('of a creation returns what the host would choose, and leaves its idempotency key unused', async () => {
    const body = {
      name: 'planned',
      cpus: 12,
      disks: [{ sizeGiB: 4, imageId }],
      nics: [{ networkId, mac: '52:54:00:AA:BB:CC' }, { networkId }],
    }
    const key = { 'idempotency-key': 'once' }
    const response = await api.send('POST', '/vms?dryRun', body, key)
    const { config } = response.json()
    expect([response.statusCode, config.maxCpus, config.nics[0].mac, config.nics[1].mac]).toEqual([
      200,
      24,
      '52:54:00:aa:bb:cc',
      undefined,
    ])
    expect((await api.get('/audit')).items[0]).toMatchObject({ action: 'vm.create.dry-run', outcome: 'ok' })
    const id = await api.completed(api.send('POST', '/vms', body, key))
    expect((await api.get(`/vms/${id}`)).config).toMatchObject(config)
    expect((await api.send('POST', '/vms?dryRun=true', { name: 'PLANNED' })).json().code).toBe('name_taken')
  })

  test('of a change returns the config that the change then has', async () => {
    const vm = await create()
    const { config } = (await api.send('PATCH', `/vms/${vm.id}?dryRun=true`, { cpus: 12 })).json()
    expect(config).toMatchObject({ cpus: 12, maxCpus: 24 })
    expect(await read(vm)).toEqual(vm)
    expect((await api.send('PATCH', `/vms/${vm.id}?dryRun=false`, { cpus: 12 })).json().config).toEqual(config)
    expect((await read(vm)).config).toEqual(config)
  })

  test('is refused wherever it could be carried out', async () => {
    const vm = await create()
    expect((await api.send('POST', `/vms/${vm.id}/actions/stop?dryRun=true`)).statusCode).toBe(400)
    expect((await api.send('POST', `/vms/${vm.id}/actions/start?dryRun=true`)).statusCode).toBe(200)
    expect((await api.send('PATCH', `/vms/${vm.id}?dryRun=yes`, { cpus: 3 })).statusCode).toBe(400)
    expect(await read(vm)).toEqual(vm)
  })
})

describe('an idempotency key', () => {
  test('is replayed by id after the resource has lost its name', async () => {
    const vm = await create({ disks: [{ sizeGiB: 1 }] })
    const snapshot = (idOrName: string) =>
      api.send('POST', `/vms/${idOrName}/snapshots`, { name: 'first' }, { 'idempotency-key': 'snapshot' })
    await api.completed(snapshot(vm.name))
    await patched(vm, { name: 'renamed' })
    expect((await snapshot(vm.name)).statusCode).toBe(404)
    expect((await snapshot(vm.id)).headers['idempotency-replayed']).toBe('true')
  })

  test('sees disks as earlier versions parsed them', () => {
    const id = networkId
    const disks = [{ poolId: id, sizeGiB: 1 }, { imageId: id, sizeGiB: 1 }, { volumeId: id }]
    expect(disks.map(disk => JSON.stringify(NewDisk.parse(disk)))).toEqual([
      `{"sizeGiB":1,"imageId":null,"poolId":"${id}","bus":"virtio"}`,
      `{"sizeGiB":1,"imageId":"${id}","bus":"virtio"}`,
      `{"volumeId":"${id}","bus":"virtio"}`,
    ])
  })
})

test('a network needs no description and no DNS servers, and an unchanged one keeps its ETag', async () => {
  const config = { type: 'nat', subnet: '10.91.0.0/24', dhcp: null }
  const created = await api.send('POST', '/networks', { name: 'plain', config })
  expect(created.json().config).toEqual({ ...config, description: '', dnsServers: [] })
  const again = await api.send('PATCH', `/networks/${created.json().id}`, { config: created.json().config })
  expect([again.statusCode, again.headers.etag]).toEqual([200, created.headers.etag])
})
