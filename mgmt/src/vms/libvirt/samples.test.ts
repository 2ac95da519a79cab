import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import type { KernelCounters } from '../../system/libvirt/qemu-counters.ts'
import type { RunningDomain } from '../../system/libvirt/running-domains.ts'
import { libvirtSamples } from './samples.ts'

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance', 'setTimeout', 'clearTimeout'] }))
afterEach(() => void vi.useRealTimers())

function testVm(name: string) {
  const aliases = new Map([['vda', 'ua-disk-one']])
  const domain: RunningDomain = {
    id: name,
    name,
    pid: 1,
    cpuThreads: [],
    aliases,
    interfaces: [],
    isAgentConnected: false,
    isPrivate: true,
  }
  const kernel: KernelCounters = {
    isBlocked: false,
    cpuTimeNs: 0,
    cpuWaitNs: 0,
    memoryWaitMs: 0,
    residentKiB: 524_288,
    storageBytes: 0,
    netRxBytes: 0,
    netTxBytes: 0,
  }
  const disk = ['rd.reqs', 'rd.bytes', 'rd.times', 'wr.reqs', 'wr.bytes', 'wr.times', 'fl.reqs', 'fl.times']
  const qemu = new Map([
    ['balloon.current', '1048576'],
    ['block.count', '1'],
    ['block.0.name', 'vda'],
    ...disk.map(field => [`block.0.${field}`, '0'] as const),
  ])
  return { domain, kernel, qemu, queries: 0, isListed: true, response: Promise.resolve() }
}

/** Two VMs that have been idle for a while. `next` takes the sample of the first one five seconds later. */
async function idleHost() {
  const vm = testVm('web')
  const other = testVm('other')
  const stats = async (id: string) => {
    const asked = id === 'web' ? vm : other
    asked.queries += 1
    await asked.response
    return asked.isListed ? { name: id, values: new Map(asked.qemu) } : undefined
  }
  const samples = libvirtSamples({ stats }, () => new Map([vm, other].map(each => [each.domain, { ...each.kernel }])))
  const next = async () => {
    vi.advanceTimersByTime(5_000)
    return (await samples()).find(({ id }) => id === 'web')
  }
  await next()
  await next()
  vm.queries = 0
  other.queries = 0
  return { vm, other, next, samples }
}

test('an idle VM has the current counters of the kernel, and its QEMU is asked once a minute', async () => {
  const { vm, next } = await idleHost()
  for (let sample = 1; sample < 12; sample++) {
    Object.assign(vm.kernel, { cpuTimeNs: sample * 1e6, netRxBytes: sample })
    expect(await next()).toMatchObject({ cpuTimeNs: sample * 1e6, netRxBytes: sample, diskReadOps: 0 })
  }
  expect(vm.queries).toBe(0)
  vm.qemu.set('block.0.rd.reqs', '1')
  expect(await next()).toMatchObject({ diskReadOps: 1 })
})

test('a write is in the next sample, and one that was still under way in the one after it', async () => {
  const { vm, other, next } = await idleHost()
  vm.kernel.storageBytes = 8192
  vm.qemu.set('block.0.wr.reqs', '1')
  expect(await next()).toMatchObject({ diskWriteOps: 1, disks: [{ id: 'one', ops: 1 }] })
  vm.qemu.set('block.0.wr.reqs', '2')
  expect(await next()).toMatchObject({ diskWriteOps: 2 })
  await next()
  await next()
  expect(vm.queries).toBe(3)
  expect(other.queries).toBe(0)
})

test('the memory of a guest is read again when it has used some CPU time, over however many samples', async () => {
  const { vm, next } = await idleHost()
  vm.qemu.set('balloon.usable', '786432')
  vm.kernel.cpuTimeNs = 30e6
  expect(await next()).toMatchObject({ memoryUsedMiB: 512 })
  vm.kernel.cpuTimeNs = 60e6
  expect(await next()).toMatchObject({ memoryUsedMiB: 256, residentMiB: 512 })
})

test('without a report of the guest, its memory is that of its process, but never more than assigned', async () => {
  const { vm, next } = await idleHost()
  vm.kernel.residentKiB = 2_097_152
  expect(await next()).toMatchObject({ memoryUsedMiB: 1024, residentMiB: 2048 })
})

test('QEMU is asked for each sample when the kernel does not count its I/O', async () => {
  const { vm, next } = await idleHost()
  vm.kernel.storageBytes = null
  for (let sample = 0; sample < 4; sample++) await next()
  expect(vm.queries).toBe(4)
})

test('a VM that was changed is asked at once, and again until libvirt has all its values', async () => {
  const { vm, next } = await idleHost()
  vm.domain = { ...vm.domain }
  vm.qemu.delete('block.0.rd.reqs')
  for (let sample = 0; sample < 3; sample++) expect(await next()).toMatchObject({ diskReadOps: null, disks: [] })
  vm.qemu.set('block.0.rd.reqs', '7')
  expect(await next()).toMatchObject({ diskReadOps: 7 })
})

test('a VM that ends during a sample is left out', async () => {
  const { vm, next } = await idleHost()
  vm.kernel.storageBytes = 1
  vm.isListed = false
  expect(await next()).toBeUndefined()
})

test.each(['is blocked', 'has lost its storage'])('a QEMU that %s is not asked', async how => {
  const { vm, samples } = await idleHost()
  Object.assign(vm.kernel, { storageBytes: 1, netRxBytes: 7, isBlocked: how === 'is blocked' })
  const [sample] = await samples(() => how === 'has lost its storage')
  expect(sample).toMatchObject({ netRxBytes: 7, diskReadOps: null })
  expect(vm.queries).toBe(0)
})

test('a QEMU that hangs during its query is asked only once, and the others keep their values', async () => {
  const { vm, other, samples, next } = await idleHost()
  const { promise, resolve } = Promise.withResolvers<void>()
  vm.response = promise
  for (const { kernel } of [vm, other]) kernel.storageBytes = null
  const expected = [{ residentMiB: 512, diskReadOps: null }, { diskReadOps: 0 }]
  const first = samples()
  await vi.runAllTimersAsync()
  expect(await first).toMatchObject(expected)
  expect(await samples()).toMatchObject(expected)
  expect([vm.queries, other.queries]).toEqual([1, 2])
  resolve()
  await vi.runAllTimersAsync()
  expect(await next()).toMatchObject({ diskReadOps: 0 })
})
