import { expect, test } from 'vitest'
import { elements, find, parseXml } from '../../core/lib/xml.ts'
import type { VmConfig } from '../../model/vms/vm.schema.ts'
import { testSpec } from '../../testing/domain-spec.ts'
import { buildDomain } from './build.ts'
import { parseDomain } from './parse.ts'
import { patchDomain } from './patch.ts'
import { forOneRun } from './start.ts'

const INTEL = { hasNestedVtx: true, iommuBits: 39 }
const AMD = { hasNestedVtx: false }
const GPU = ['0000:41:00.1', '0000:41:00.0']

const windows = (config: Partial<VmConfig> = {}) => buildDomain(testSpec({ guestType: 'windows', ...config }))
const added = (xml: string) =>
  ['direct', 'tlbflush', 'ipi', 'evmcs'].filter(name => xml.includes(`<${name} state="on"`))

test('Windows gets further enlightenments when it starts, and enlightened VMCS only with VT-x', () => {
  const always = ['direct', 'tlbflush', 'ipi']
  expect(added(windows())).toEqual([])
  expect(added(forOneRun(windows(), INTEL))).toEqual([...always, 'evmcs'])
  expect(added(forOneRun(windows({ cpuModel: 'x86-64-v3', nestedVirtualisation: 'on' }), INTEL))).toContain('evmcs')
  expect(added(forOneRun(windows({ nestedVirtualisation: 'off' }), INTEL))).toEqual(always)
  expect(added(forOneRun(windows({ cpuModel: 'cluster' }), INTEL))).toEqual(always)
  expect(added(forOneRun(windows({ nestedVirtualisation: 'on' }), AMD))).toEqual(always)
  expect(added(forOneRun(windows({ hardwareVirtualisation: false }), INTEL))).toEqual([])
  expect(added(forOneRun(windows().replace('<reset ', '<ipi state="off"/><reset '), AMD))).not.toContain('ipi')
})

test("only a VM with PCI devices gets its host's address bits, up to those of the IOMMU", () => {
  const bits = (xml: string) => find(parseXml(xml), 'cpu', 'maxphysaddr')?.attributes
  const withGpu = windows({ cpuModel: 'cluster', pciDevices: GPU })
  expect(bits(forOneRun(withGpu, INTEL))).toEqual({ mode: 'passthrough', limit: '39' })
  expect(bits(forOneRun(withGpu, AMD))).toEqual({ mode: 'passthrough' })
  expect(bits(forOneRun(windows({ cpuModel: 'cluster' }), INTEL))).toBeUndefined()
})

test('the functions of a card share a slot, unless they were placed before', () => {
  const addresses = (xml: string) =>
    elements(find(parseXml(xml), 'devices'), 'hostdev').map(each => find(each, 'address')?.attributes)
  const spec = testSpec({ pciDevices: [...GPU, '0000:42:00.0'] })
  const xml = patchDomain(buildDomain(testSpec()), spec)
  const [audio, graphics, other] = addresses(xml)
  expect(graphics).toMatchObject({ function: '0', multifunction: 'on' })
  expect(audio).toMatchObject({ bus: graphics?.bus, function: '1' })
  expect(other).toBeUndefined()
  const apart = xml.replace(/bus="\d+" slot="0" function="1"/, 'bus="9" slot="0" function="0"')
  expect(addresses(patchDomain(apart, spec))[0]).toMatchObject({ bus: '9', function: '0' })
})

test('a named CPU model gets the paravirtual features of the host model, under KVM and for one run only', () => {
  const featuresOf = (xml: string) => xml.match(/<(pvspinlock|poll-control) state="on"|kvm-[\w-]+=on/g) ?? []
  const defined = buildDomain(testSpec({ cpuModel: 'x86-64-v3', biosUuid: '01890000-0000-7000-8000-000000000001' }))
  const running = forOneRun(defined)
  expect([featuresOf(defined).length, featuresOf(running).length]).toEqual([0, 6])
  expect(running).toContain('"-smbios"')
  expect(forOneRun(running)).toBe(running)
  expect(parseDomain(running).hardware).toEqual(parseDomain(defined).hardware)
  for (const config of [{ cpuModel: 'host' }, { cpuModel: 'x86-64-v3', hardwareVirtualisation: false }] as const)
    expect(featuresOf(forOneRun(buildDomain(testSpec(config))))).toEqual([])
  const disabled = defined.replace('<acpi/>', '<acpi/><pvspinlock state="off"/><kvm><pv-ipi state="off"/></kvm>')
  expect(featuresOf(forOneRun(disabled)).join()).not.toMatch(/pvspinlock|pv-ipi/)
})

test('the threads that allocate huge pages follow the size of the VM', () => {
  const threads = (memoryMiB: number) =>
    find(parseXml(forOneRun(buildDomain(testSpec({ hugePages: true, memoryMiB })))), 'memoryBacking', 'allocation')
  expect([512, 8_192, 262_144].map(mib => threads(mib)?.attributes.threads)).toEqual(['1', '4', '16'])
})

test('a running VM has a larger receive ring than its definition', () => {
  const xml = buildDomain(testSpec())
  expect([xml, forOneRun(xml)].map(each => each.includes('rx_queue_size="1024"'))).toEqual([false, true])
})
