import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { attribute, elements, find, parseXml } from '../../core/lib/xml.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { disksOn, testSpec } from '../../testing/domain-spec.ts'
import { buildDomain } from './build.ts'
import { patchDomain, withFiles } from './patch.ts'
import type { Disk } from './spec.ts'
import { upToDate, withKeptClusters } from './start.ts'

const EARLIER = readFileSync(new URL('./fixtures/libvirt-9.0-inactive.xml', import.meta.url), 'utf8')

const ofDisks = (xml: string, name: string) =>
  elements(find(parseXml(xml), 'devices'), 'disk')
    .filter(disk => attribute(disk, 'device') === 'disk')
    .map(disk => attribute(find(disk, 'driver'), name))

test('I/O errors pause new VMs and those of earlier versions, unless another tool has chosen otherwise', () => {
  const built = buildDomain(testSpec())
  expect(ofDisks(built, 'error_policy')).toEqual(['stop', 'stop'])
  expect(upToDate(built)).toBe(built)
  expect(ofDisks(upToDate(EARLIER), 'error_policy')).toEqual(['stop', 'stop'])
  expect(ofDisks(upToDate(built.replace('"stop"', '"report"')), 'error_policy')).toEqual(['report', 'stop'])
})

test('only qcow2 on a device keeps its clusters, while the VM runs and until the disk is raw', () => {
  const files: Partial<Disk>[] = [{ path: '/dev/vmdata/a.2.qcow2' }, { path: '/dev/vmdata/b.1.raw', format: 'raw' }, {}]
  const disks = disksOn(['virtio', 'virtio', 'virtio']).map((disk, index) => ({ ...disk, ...files[index] }))
  const defined = buildDomain(testSpec({}, { disks }))
  expect(defined).not.toContain('discard_no_unref')
  const running = withKeptClusters(defined)
  expect(ofDisks(running, 'discard_no_unref')).toEqual(['on', undefined, undefined])
  const raw = disks.map(disk => ({ ...disk, format: 'raw' as const }))
  expect(withFiles(running, raw)).not.toContain('discard_no_unref')
})

const bitsIn = (xml: string) => attribute(find(parseXml(xml), 'cpu', 'maxphysaddr'), 'bits')

test.each<[Partial<VmConfig>, string | undefined]>([
  [{ cpuModel: 'x86-64-v3', memoryMiB: 900 * 1024 }, undefined],
  [{ cpuModel: 'x86-64-v3', memoryMiB: 970 * 1024 }, '41'],
  [{ cpuModel: 'x86-64-v2', memoryMiB: 512 * 1024, maxMemoryMiB: 1024 * 1024 }, '42'],
  [{ hardwareVirtualisation: false, memoryMiB: 4096 * 1024 }, '43'],
  [{ memoryMiB: 4096 * 1024 }, undefined],
])('a VM with %o has %s address bits, also when it has grown to that size', (config, bits) => {
  expect(bitsIn(buildDomain(testSpec(config)))).toBe(bits)
  expect(bitsIn(upToDate(patchDomain(EARLIER, testSpec(config))))).toBe(bits)
})
