import { describe, expect, it } from 'vitest'
import { VM_SERIES } from '../../core/metrics/series.rules.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import type { DiskRates, RecentLoad } from '../monitoring.port.ts'
import { diagnose, type Situation, slowPoolId } from './diagnosis.rules.ts'
import { vmLoadInPool, vmLoadOf } from './load.rules.ts'

const MIB = 1024 ** 2
const DISK = { id: 'disk', poolId: 'nas' }

const vmOf = (name: string, config: object = {}, power = 'running') =>
  ({
    id: name,
    name,
    config: { cpus: 2, memoryMiB: 1024, hardwareVirtualisation: true, disks: [DISK], ...config },
    state: { power, hostId: 'alpha', hostName: 'alpha' },
  }) as Vm
const loadOf = (change: Partial<RecentLoad>, disk: Partial<DiskRates> = {}) =>
  ({
    ...Object.fromEntries(VM_SERIES.map(name => [name, 0])),
    disks: [{ id: DISK.id, opsPerSecond: 0, bytesPerSecond: 0, latencyMs: 0, waitPercent: 0, ...disk }],
    ...change,
  }) as RecentLoad
const neighbour = (name: string, cpuPercent: number, config: object = {}) => {
  const vm = vmOf(name, config)
  return { config: vm.config, state: vm.state, load: vmLoadOf(vm, loadOf({ cpuPercent })) }
}
const told = (config: object, load: RecentLoad | undefined, rest: Partial<Situation> = {}) => {
  const { sentence, remedies } = diagnose({ vm: vmOf('web', config), load, onHost: [], hasOtherHosts: true, ...rest })
  return [sentence, ...remedies.map(({ label }) => label)]
}

describe('CPU', () => {
  it('blames the limit for the waiting that it causes', () => {
    expect(told({ cpuLimitPercent: 25 }, loadOf({ cpuPercent: 24, cpuWaitPercent: 70 }))).toEqual([
      'web is at its CPU limit of 25 %.',
      'Remove CPU limit',
    ])
  })

  it('names a neighbour only when it uses more than all the others', () => {
    const load = loadOf({ cpuPercent: 30, cpuWaitPercent: 41 })
    expect(told({ cpuPriority: 'low' }, load, { onHost: [neighbour('db', 90), neighbour('mail', 20)] })).toEqual([
      'web waits for CPU 41 % of the time: it competes with db for the CPUs of alpha, at low priority.',
      'Raise CPU priority',
      'Migrate to another host',
    ])
    expect(told({}, load, { onHost: [neighbour('db', 50), neighbour('mail', 50)], hasOtherHosts: false })).toEqual([
      'web waits for CPU 41 % of the time: it competes with 2 other VMs for the CPUs of alpha.',
      'Raise CPU priority',
    ])
  })

  it('ignores neighbours that are pinned to other CPUs', () => {
    const onHost = [neighbour('db', 100, { pinnedCpus: '4-5' }), neighbour('mail', 40, { pinnedCpus: '1-2' })]
    expect(told({ pinnedCpus: '0-1' }, loadOf({ cpuWaitPercent: 20 }), { onHost })[0]).toContain('with mail for its')
  })

  it('asks for more CPUs when the guest gets all that it has', () => {
    expect(told({}, loadOf({ cpuPercent: 97 }))[1]).toBe('Add CPUs')
  })
})

describe('memory', () => {
  const swapping = { swapInBytesPerSecond: 8 * MIB }

  it('blames swapping for the disk I/O that it causes', () => {
    const load = loadOf({ ...swapping, memoryUsedMiB: 1000 }, { latencyMs: 50, waitPercent: 90 })
    expect(told({}, load)).toEqual([
      expect.stringMatching(/^web is short of memory: the guest uses 98 %/),
      'Add memory',
    ])
  })

  it('is not short of it while the guest reads back with free memory', () => {
    expect(told({}, loadOf({ ...swapping, memoryUsedMiB: 300 }))).toEqual(['No bottleneck found for web.'])
  })

  it('ranks neighbours by the memory that they take from the host', () => {
    const using = (name: string, memoryUsedMiB: number, memoryConsumedMiB: number) => ({
      ...vmOf(name),
      state: { memoryConsumedMiB },
      load: vmLoadOf(vmOf(name), loadOf({ memoryUsedMiB })),
    })
    const onHost = [using('app', 500, 550), using('files', 200, 900)]
    const { neighbours } = diagnose({
      vm: vmOf('web'),
      load: loadOf({ memoryWaitPercent: 15 }),
      onHost,
      hasOtherHosts: true,
    })
    expect(neighbours.items.map(({ name, usage }) => `${name}: ${usage}`)).toEqual(['files: 900 MiB', 'app: 550 MiB'])
  })

  it('tells the host’s shortage from the guest’s', () => {
    expect(told({}, loadOf({ memoryWaitPercent: 15 }))).toEqual([
      'web waits for memory 15 % of the time: alpha is short of free memory.',
      'Migrate to another host',
    ])
  })
})

describe('disks', () => {
  const slow = { opsPerSecond: 20, latencyMs: 38, waitPercent: 76 }

  it('names the limit that is reached', () => {
    const config = { disks: [{ ...DISK, limits: { iops: 500, mibPerSecond: 10 } }] }
    const load = loadOf({}, { ...slow, bytesPerSecond: 9.8 * MIB })
    expect(told(config, load)[0]).toBe('web is at the limit of 10 MiB/s on disk 1, so a request takes 38 ms.')
    expect(slowPoolId(vmOf('web', config), load)).toBeUndefined()
  })

  it('names the heaviest user of a slow pool', () => {
    const [load, heavy] = [loadOf({}, slow), loadOf({}, { ...slow, opsPerSecond: 900 })]
    const loads = [vmLoadInPool(vmOf('web'), load, 'nas'), vmLoadInPool(vmOf('db'), heavy, 'nas')]
    expect(slowPoolId(vmOf('web'), load)).toBe('nas')
    expect(told({}, load, { pool: { name: 'nas', loads: loads.filter(each => each !== undefined) } })).toEqual([
      "web waits for disk 1: a request to the pool nas takes 38 ms, and most of its VMs' I/O comes from db.",
      'Limit db',
      'Move to another pool',
    ])
  })

  it('does not count work on a fast disk as pressure', () => {
    const load = loadOf({ diskWaitPercent: 100 }, { opsPerSecond: 9000, latencyMs: 0.4, waitPercent: 100 })
    expect(vmLoadOf(vmOf('web'), load)).toMatchObject({ pressure: 0, cause: null })
  })
})

it('claims only what was measured', () => {
  expect(told({}, loadOf({ cpuWaitPercent: null, memoryWaitPercent: null }))).toEqual([
    'No bottleneck found for web. Waiting for CPU and memory is not reported.',
  ])
  expect(told({}, undefined)).toEqual(['Measuring web…'])
  expect(told({}, loadOf({ cpuPercent: 100 }), { vm: vmOf('web', {}, 'paused') })).toEqual(['web is not running.'])
})
