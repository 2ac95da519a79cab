import { expect, test, vi } from 'vitest'
import type { Kind } from '../../core/kinds/declarations.ts'
import { keyOf } from '../../core/kinds/keys.ts'
import { newId } from '../../core/lib/id.ts'
import type { Host } from '../../host/overview/host.schema.ts'
import { resourcePoolKind } from '../../model/resource-pools/resource-pool.kind.ts'
import { ResourcePoolCreate } from '../../model/resource-pools/resource-pool.schema.ts'
import type { Pool } from '../../storage/storage.schema.ts'
import { testCore } from '../../testing/core.ts'
import { testSpec } from '../../testing/domain-spec.ts'
import { recordKey } from '../../testing/keys.ts'
import { runningVm } from '../../testing/many-hosts.ts'
import { storedValue } from '../../testing/stored-values.ts'
import { hardwareOf } from '../../vms/domain-xml/spec.ts'
import { runningCpuOf } from '../../vms/migration/migration.rules.ts'
import { affinityRuleKind } from '../affinity/affinity.kind.ts'
import { memberStore } from '../membership/member.store.ts'
import type { Batch, MovingVm } from '../placement/placement.port.ts'
import { chooseOtherHost, judgeOtherHosts } from './other-host.ts'

test('a VM is moved to a host that reaches the pools with its disks', async () => {
  const core = testCore()
  const [alpha, bravo, charlie, poolId, volumeId] = [core.hostId, newId(), newId(), newId(), newId()]
  const put = (kind: 'pools' | 'volumes', id: string, config: object) =>
    ({ op: 'put', key: recordKey(kind, id), value: storedValue(kind, kind, alpha, config) }) as const
  await core.store.commit([put('pools', poolId, { shared: true }), put('volumes', volumeId, { poolId })])
  const host = (id: string, name: string) =>
    ({ id, name, state: { status: 'online', cpu: { threads: 8 }, memoryBytes: 2 ** 35 } }) as Host
  // Each host reports its own state of the pool.
  const seenBy = (hostId: string, status: string) =>
    ({
      id: poolId,
      name: 'nas',
      config: { shared: true },
      state: { hosts: [{ hostId, status, problem: null }] },
    }) as Pool
  const all = {
    hosts: async () => [host(alpha, 'alpha'), host(bravo, 'bravo'), host(charlie, 'charlie')],
    vms: async () => [],
    pools: async () => [seenBy(alpha, 'online'), seenBy(bravo, 'offline'), seenBy(charlie, 'online')],
  }
  const disks = [{ id: newId(), volumeId, bus: 'virtio' as const }]
  const vm = { name: 'web', hostId: alpha, config: testSpec({ disks }).config }
  const cluster = { store: core.store, all }
  expect(await chooseOtherHost(vm, {}, [], cluster)).toMatchObject({ id: charlie, copied: [] })
  await expect(chooseOtherHost(vm, { hostId: bravo }, [], cluster)).rejects.toThrow(
    '"web" cannot be migrated: bravo cannot access the pool "nas".',
  )
  const unreached = 'bravo cannot access the pool "nas".'
  expect(await judgeOtherHosts(vm, [], cluster)).toEqual({
    bound: null,
    hosts: [
      { id: bravo, name: 'bravo', problem: unreached, liveProblem: unreached, poolIds: [] },
      { id: charlie, name: 'charlie', problem: null, liveProblem: null, poolIds: [] },
    ],
    bestId: charlie,
    copied: [],
    pools: [],
  })
  await core.close()
})

test('a VM is not moved to a host without the features of its processor', async () => {
  const core = testCore()
  const [alpha, bravo] = [core.hostId, newId()]
  const host = (id: string, name: string, level: number) =>
    ({ id, name, state: { status: 'online', cpu: { threads: 8, level }, memoryBytes: 2 ** 35 } }) as Host
  const all = {
    hosts: async () => [host(alpha, 'alpha', 3), host(bravo, 'bravo', 2)],
    vms: async () => [],
    pools: async () => [],
  }
  const vm = (change: object) => ({ name: 'web', hostId: alpha, config: { ...testSpec({}).config, ...change } })
  const cluster = { store: core.store, all }
  const newer = { hardwareVirtualisation: true, cpuModel: 'x86-64-v3' }
  const problem = 'bravo has a processor with x86-64-v2, x86-64-v3 is needed.'
  await expect(chooseOtherHost(vm(newer), {}, [], cluster)).rejects.toThrow(problem)
  expect(await judgeOtherHosts(vm(newer), [], cluster)).toMatchObject({ hosts: [{ problem }], bestId: null })
  for (const other of [{ cpuModel: 'x86-64-v2' }, { cpuModel: 'host' }, { hardwareVirtualisation: false }])
    expect(await chooseOtherHost(vm({ ...newer, ...other }), {}, [], cluster)).toMatchObject({ id: bravo })
  await core.close()
})

test('a disk that only its host has goes to a pool that the other host reaches, and VMs on their way count', async () => {
  const core = testCore()
  const [alpha, bravo, charlie, own, nas, volumeId] = [core.hostId, newId(), newId(), newId(), newId(), newId()]
  const put = (kind: 'pools' | 'volumes', id: string, config: object) =>
    ({ op: 'put', key: recordKey(kind, id), value: storedValue(kind, 'data', alpha, config) }) as const
  await core.store.commit([
    put('pools', own, {}),
    put('pools', nas, { shared: true }),
    put('volumes', volumeId, { poolId: own }),
  ])
  const host = (id: string, name: string) =>
    ({ id, name, state: { status: 'online', cpu: { threads: 8 }, memoryBytes: 2 ** 35 } }) as Host
  const hosts = [alpha, bravo, charlie].map(hostId => ({ hostId, status: 'online', problem: null }))
  const [itsPool, state] = [newId(), { status: 'online', availableBytes: 2 ** 40, content: ['volumes', 'images'] }]
  await core.store.commit([
    { op: 'put', key: recordKey('pools', itsPool), value: storedValue('pools', 'local-bravo', bravo) },
  ])
  const local = { id: itsPool, name: 'local-bravo', config: { shared: false, hostId: bravo }, state } as Pool
  const onDevices = { hosts, availableBytes: 2 ** 40, content: ['volumes'] }
  const pool = { id: nas, name: 'nas', config: { shared: true }, state: onDevices } as Pool
  const all = {
    hosts: async () => [host(alpha, 'alpha'), host(bravo, 'bravo'), host(charlie, 'charlie')],
    vms: async () => [],
    pools: async () => [pool, local],
  }
  const cluster = { store: core.store, all }
  const disks = [{ id: newId(), volumeId, bus: 'virtio' as const }]
  const vm = { name: 'web', hostId: alpha, config: testSpec({ disks }).config }
  await expect(chooseOtherHost(vm, {}, [], cluster)).rejects.toThrow(
    'only its host has the volume "data". To copy it, choose a pool when you move this VM.',
  )
  expect(await chooseOtherHost(vm, { poolId: nas }, [], cluster)).toMatchObject({ id: bravo, copied: [volumeId] })
  expect(await chooseOtherHost(vm, { poolId: itsPool }, [], cluster)).toMatchObject({ id: bravo, isItsPool: true })
  await expect(chooseOtherHost(vm, { hostId: charlie, poolId: itsPool }, [], cluster)).rejects.toThrow(
    'the other host does not have the pool "local-bravo"',
  )
  const coming = [{ hostId: bravo, cpus: 1, memoryMiB: 1024 }]
  expect(await chooseOtherHost(vm, { poolId: nas }, coming, cluster)).toMatchObject({ id: charlie })
  expect(await judgeOtherHosts(vm, coming, cluster)).toMatchObject({
    hosts: [{ poolIds: [nas, itsPool] }, { poolIds: [nas] }],

    bestId: charlie,
    copied: [volumeId],
    pools: [
      { id: nas, shared: true },
      { id: itsPool, shared: false },
    ],
  })

  // The disk was detached after a snapshot.
  const later = {
    ...vm,
    config: { ...vm.config, disks: [] },
    snapshots: [{ volumeIds: [volumeId] }],
  }
  await expect(chooseOtherHost(later, {}, [], cluster)).rejects.toThrow('To copy it, choose a pool')
  await expect(chooseOtherHost(later, { poolId: nas }, [], cluster)).rejects.toThrow('Choose a pool that stores files.')
  expect(await chooseOtherHost(later, { poolId: itsPool }, [], cluster)).toMatchObject({ copied: [volumeId] })
  expect(await judgeOtherHosts(later, [], cluster)).toMatchObject({ bound: null, pools: [{ id: itsPool }] })
  await core.close()
})

test('a running VM goes to a host whose processor and version it can continue on', async () => {
  const core = testCore()
  const [alpha, bravo, charlie, delta] = [core.hostId, newId(), newId(), newId()]
  const host = (id: string, name: string, model: string, version = '2.0.0') =>
    ({ id, name, state: { status: 'online', version, cpu: { threads: 8, model }, memoryBytes: 2 ** 35 } }) as Host
  const hosts = [
    ...[host(alpha, 'alpha', 'Xeon'), host(bravo, 'bravo', 'EPYC')],
    ...[host(charlie, 'charlie', 'Xeon', '1.9.0'), host(delta, 'delta', 'Xeon')],
  ]
  const all = { hosts: async () => hosts, vms: async () => [], pools: async () => [] }
  const vm: MovingVm = { name: 'web', hostId: alpha, config: { ...testSpec({}).config, disks: [], nics: [] } }
  const cluster = { store: core.store, all }
  const moving = (needsSameCpu: boolean) => chooseOtherHost({ ...vm, running: { needsSameCpu } }, {}, [], cluster)
  expect(await moving(true)).toMatchObject({ id: delta })
  const { hosts: judged, bestId } = await judgeOtherHosts({ ...vm, running: { needsSameCpu: true } }, [], cluster)
  expect(bestId).toBe(delta)
  expect(judged.map(({ name, problem, liveProblem }) => [name, problem, liveProblem])).toEqual([
    ['bravo', null, 'bravo has another processor, and this VM uses all features of the current one.'],
    ['charlie', null, 'charlie has an older version, which cannot take a running VM: update it first.'],
    ['delta', null, null],
  ])
  expect(await moving(false)).toMatchObject({ id: bravo })

  const [poolId, volumeId] = [newId(), newId()]
  const put = (kind: 'pools' | 'volumes', id: string, config: object) =>
    ({ op: 'put', key: recordKey(kind, id), value: storedValue(kind, 'san', alpha, config) }) as const
  const source = { type: 'shared-disk', group: 'san' }
  await core.store.commit([put('pools', poolId, { shared: true, source }), put('volumes', volumeId, { poolId })])
  vm.config.disks = [{ id: newId(), volumeId, bus: 'virtio' }]
  expect(await moving(false)).toMatchObject({ id: bravo })
  expect(await chooseOtherHost(vm, {}, [], cluster)).toMatchObject({ id: bravo })
  await core.close()
})

test('a VM needs the CPUs that it is pinned to, and while it runs also its manufacturer and features', async () => {
  const core = testCore()
  const host = async (id: string, name: string, vendor: string, features: string[], nodes = ['0-7']) => {
    const ports = { api: 1, store: 2, storePeers: 3, gossip: 4 }
    const member = { name, addresses: [], port: 443, ports, version: '2.0.0', level: 2, voter: true }
    const guestCpu = { vendor, model: 'any', features, missing: [] }
    const joinedAt = '2026-01-01T00:00:00.000Z'
    await memberStore(core.store).put(id, { format: 1, state: 'active', ...member, joinedAt, guestCpu }, 0)
    return { id, name, state: { status: 'online', cpu: { threads: 8, nodes }, memoryBytes: 2 ** 35 } } as Host
  }
  const hosts = [
    await host(core.hostId, 'alpha', 'Intel', ['md-clear', 'amx-tile']),
    await host(newId(), 'bravo', 'AMD', ['md-clear']),
    await host(newId(), 'charlie', 'Intel', ['amx-tile']),
    await host(newId(), 'delta', 'Intel', ['md-clear'], ['0-3']),
    await host(newId(), 'echo', 'Intel', ['md-clear'], ['0-5']),
    await host(newId(), 'foxtrot', 'Intel', ['md-clear']),
  ]
  const all = { hosts: async () => hosts, vms: async () => [], pools: async () => [] }
  const started = hardwareOf(testSpec({ cpuModel: 'x86-64-v3', pinnedCpus: '6-7' }))
  const running = runningCpuOf({ ...started, cpuFeatures: ['md-clear'] })
  const { config } = testSpec({ cpuModel: 'x86-64-v3', pinnedCpus: '4-5' })
  const judged = await judgeOtherHosts({ name: 'web', hostId: core.hostId, config, running }, [], {
    store: core.store,
    all,
  })
  expect(judged.hosts.map(({ problem, liveProblem }) => [problem !== null, liveProblem])).toEqual([
    [false, 'bravo has a CPU from AMD, and the VM is running on one from Intel.'],
    [false, 'charlie lacks CPU features that the running VM uses: md-clear.'],
    [true, 'delta has no CPU 4, to which the VM is pinned.'],
    [false, 'echo has no CPU 6, to which the VM is pinned.'],
    [false, null],
  ])
  await core.close()
})

test('a batch reads the cluster once, and chooses as single choices do', async () => {
  const core = testCore()
  const hosts = ['alpha', 'bravo', 'charlie'].map(
    name => ({ id: name, name, state: { status: 'online', cpu: { threads: 8 }, memoryBytes: 2 ** 33 } }) as Host,
  )
  const vms = Array.from({ length: 9 }, (_, index) => runningVm(index, index < 8 ? 'alpha' : 'bravo'))
  let reads = 0
  const counted = async () => {
    reads += 1
    return vms
  }
  const cluster = { store: core.store, all: { hosts: async () => hosts, vms: counted, pools: async () => [] } }
  const config = { ...testSpec({}).config, cpus: 2, memoryMiB: 2048 }
  const moving = vms.slice(0, 8).map(({ id, name }) => ({ id, name, config, hostId: 'alpha' }))
  // The last one is being migrated already, and takes its capacity from all before it.
  const underWay = [{ vmId: moving[7]?.id ?? '', hostId: 'charlie', cpus: 2, memoryMiB: 2048 }]
  const choose = async (isBatch: boolean) => {
    const batch: Batch = { planned: [] }
    const targets = []
    for (const vm of moving) {
      const { bestId } = await (isBatch
        ? judgeOtherHosts(vm, underWay, cluster, batch)
        : judgeOtherHosts(vm, [...underWay, ...batch.planned], cluster))
      if (bestId !== null) batch.planned.push({ vmId: vm.id, hostId: bestId, cpus: 2, memoryMiB: 2048 })
      targets.push(bestId)
    }
    return targets
  }
  const inBatch = await choose(true)
  expect([reads, inBatch]).toEqual([1, ['bravo', 'charlie', 'bravo', 'charlie', null, null, null, 'charlie']])
  expect(await choose(false)).toEqual(inBatch)
  await core.close()
})

test('a batch reads pools, rules and reservations once, and counts its own choices against them', async () => {
  const core = testCore()
  const [alpha, bravo, charlie, poolId, resourcePoolId] = [core.hostId, newId(), newId(), newId(), newId()]
  const hosts = Object.entries({ alpha, bravo, charlie }).map(
    ([name, id]) => ({ id, name, state: { status: 'online', cpu: { threads: 4 }, memoryBytes: 2 ** 36 } }) as Host,
  )
  // Each VM has two CPUs. The first five have reserved them, and the others are kept apart.
  const vms = Array.from({ length: 8 }, (_, index) => {
    const vm = runningVm(index, alpha)
    return { ...vm, config: { ...vm.config, ...(index < 5 ? { resourcePoolId } : { tags: ['db'] }) } }
  })
  const put = (kind: string, id: string, config: object) =>
    ({ op: 'put', key: recordKey(kind, id), value: storedValue(kind, kind, alpha, config) }) as const
  const putShared = (kind: Kind, id: string, config: object) => {
    const { hostId: _host, phase: _phase, ...value } = storedValue(kind.name, 'apart', alpha, config)
    return { op: 'put', key: keyOf(kind, id), value } as const
  }
  const { name: _, ...reserved } = ResourcePoolCreate.parse({ name: 'gold', cpuReservation: 10 })
  const apart = { type: 'apart', strength: 'must', enabled: true, vmIds: [], tags: ['db'], hostIds: [] }
  await core.store.commit([
    put('pools', poolId, { shared: true }),
    putShared(resourcePoolKind, resourcePoolId, reserved),
    putShared(affinityRuleKind, newId(), apart),
    ...vms.flatMap(({ id, config }) => [
      put('vms', id, config),
      ...config.disks.map(({ volumeId }) => put('volumes', volumeId, { poolId })),
    ]),
  ])
  const cluster = { store: core.store, all: { hosts: async () => hosts, vms: async () => vms, pools: async () => [] } }
  const reads = [vi.spyOn(core.store, 'get'), vi.spyOn(core.store, 'list')]
  const batch: Batch = { planned: [] }
  const targets = []
  for (const { id, name, config } of vms) {
    const moving = { id, name, config, hostId: alpha } as MovingVm
    const { bestId, hosts } = await judgeOtherHosts(moving, [], cluster, batch)
    if (bestId !== null) batch.planned.push({ vmId: id, hostId: bestId, cpus: 2, memoryMiB: 2048 })
    targets.push(hosts.find(host => host.id === bestId)?.name ?? hosts[0]?.problem)
  }
  expect(targets).toEqual([
    ...['bravo', 'charlie', 'bravo', 'charlie'],
    'bravo has too few CPUs for the reservations of resource pools.',
    ...['bravo', 'charlie'],
    'bravo has "vms", and the rule "apart" keeps them apart.',
  ])
  const keys = reads.flatMap(({ mock }) => mock.calls.map(([key]) => key)).filter(key => !key.includes('members'))
  expect(keys).toEqual([...new Set(keys)])
  await core.close()
})
