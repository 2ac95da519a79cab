import { expect, test } from 'vitest'
import { type El, elements, find, parseXml } from '../../core/lib/xml.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { testSpec } from '../../testing/domain-spec.ts'
import { buildDomain } from './build.ts'
import { cpuChanges } from './cpu-layout.ts'
import { memoryDevices } from './memory-hotplug.ts'
import { parseDomain } from './parse.ts'
import { patchDomain } from './patch.ts'
import { hardwareOf } from './spec.ts'
import { forOneRun } from './start.ts'

const GROWING = { cpus: 4, maxCpus: 8, sockets: 2, numa: true, memoryMiB: 1025, maxMemoryMiB: 2049 }
const running = (config: Partial<VmConfig>) => parseXml(forOneRun(buildDomain(testSpec(config))))
const values = (parent: El | undefined, name: string, ...keys: string[]) =>
  elements(parent, name).map(({ attributes }) => keys.map(key => attributes[key]).join(' '))

test('a running VM has balanced nodes and its pinning, and is the same hardware as its definition', () => {
  const spec = testSpec({ ...GROWING, pinnedCpus: '2,3,10,11', cpuPriority: 'high' })
  const xml = forOneRun(buildDomain(spec))
  const root = parseXml(xml)
  expect(values(find(root, 'cpu', 'numa'), 'cell', 'cpus', 'memory')).toEqual(['0-3 512', '4-7 513'])
  expect(values(find(root, 'vcpus'), 'vcpu', 'enabled', 'hotpluggable').join()).toBe(
    'yes no,yes no,no yes,no yes,yes yes,yes yes,no yes,no yes',
  )
  expect(values(find(root, 'cputune'), 'vcpupin', 'vcpu', 'cpuset')).toEqual(['0 2', '1 3', '4 10', '5 11'])
  expect(parseDomain(xml).hardware).toEqual(hardwareOf(spec))
})

test('a VM without these settings starts with its definition, closed to KSM', () => {
  const xml = buildDomain(testSpec({ sockets: 2 }, { nics: [] }))
  const closed = '  <memoryBacking>\n    <nosharepages/>\n  </memoryBacking>\n'
  expect(forOneRun(xml)).toBe(xml.replace('</domain>', `${closed}</domain>`))
})

test('a VM with huge pages keeps all of them while it runs, and only then', () => {
  const spec = testSpec({ hugePages: true })
  const memoryOf = (root: El) => [
    ...values(find(root, 'memoryBacking', 'hugepages'), 'page', 'size'),
    ...values(find(root, 'devices'), 'memballoon', 'freePageReporting'),
  ]
  expect([memoryOf(parseXml(buildDomain(spec))), memoryOf(running(spec.config))]).toEqual([['on'], ['2048', 'off']])
  expect(parseDomain(forOneRun(buildDomain(spec))).hardware).toEqual(hardwareOf(spec))
})

test('CPUs are plugged into the nodes in turn, and none is unplugged if the first node cannot follow', () => {
  const ids = (count: number) => cpuChanges(running(GROWING), count)?.map(({ id, enable }) => (enable ? id : -id))
  expect([ids(7), ids(3), ids(2)]).toEqual([[2, 6, 3], [-5], []])
  expect(cpuChanges(running({ maxCpus: 8 }), 4)).toBeUndefined()
})

test('added memory is spread over the nodes, up to the maximum', () => {
  const shares = (config: Partial<VmConfig>, wantedMiB: number) =>
    memoryDevices(running(config), wantedMiB).map(({ requestedMiB, sizeMiB }) => `${requestedMiB}/${sizeMiB}`)
  expect(shares(GROWING, 1537)).toEqual(['256/512', '256/512'])
  expect(shares(GROWING, 512)).toEqual(['0/512', '0/512'])
  expect(shares({ ...GROWING, sockets: 3 }, 2049)).toEqual(['256/256', '256/256', '512/512'])
  expect(shares({ maxMemoryMiB: 1000 }, 301)).toEqual(['44/744'])
})

const nesting = (root: El) =>
  values(find(root, 'cpu'), 'feature', 'policy', 'name').filter(each => /svm|vmx|npt/.test(each))

test('nested virtualisation follows the CPU model unless it is chosen', () => {
  expect([nesting(running({})), nesting(running({ cpuModel: 'x86-64-v3' }))]).toEqual([[], []])
  expect(nesting(running({ nestedVirtualisation: 'off' }))).toEqual(['disable vmx', 'disable svm'])
  expect(nesting(running({ cpuModel: 'x86-64-v3', nestedVirtualisation: 'on' }))).toContain('optional vmx')
})

test('the cluster baseline stays in the definition until the next start replaces it', () => {
  const clusterCpu = { model: 'EPYC', features: ['aes', 'svm', 'npt'], disabled: ['pku'] }
  const spec = testSpec({ cpuModel: 'cluster' })
  const started = patchDomain(buildDomain(spec), { ...spec, clusterCpu })
  expect(parseDomain(started).hardware).toEqual(hardwareOf(spec))
  expect(nesting(parseXml(forOneRun(started)))).toEqual(['disable vmx', 'disable svm', 'disable npt'])
  const nested = patchDomain(started, testSpec({ cpuModel: 'cluster', nestedVirtualisation: 'on' }))
  expect(nesting(parseXml(forOneRun(nested)))).toEqual(['require svm', 'require npt'])
  expect(parseDomain(forOneRun(started).replace('check="none"', 'check="full"')).hardware.cpuFeatures).toEqual(['aes'])
  expect(patchDomain(started, { ...spec, clusterCpu: null })).toContain('Westmere')
  expect(parseDomain(patchDomain(started, testSpec({ cpuModel: 'x86-64-v2' }))).hardware.options).toEqual({
    cpuModel: 'x86-64-v2',
  })
})
