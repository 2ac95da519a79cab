import { expect, test } from 'vitest'
import { attribute, elements, find, parseXml, text } from '../../core/lib/xml.ts'
import { DiskBus, NicModel } from '../../model/vms/devices.schema.ts'
import { disksOn, testSpec } from '../../testing/domain-spec.ts'
import { buildDomain } from './build.ts'
import { parseDomain } from './parse.ts'
import { patchDomain } from './patch.ts'
import { hardwareOf } from './spec.ts'

const withDisks = (...buses: DiskBus[]) => testSpec({}, { disks: disksOn(buses) })
const devices = (xml: string, name: string) => elements(find(parseXml(xml), 'devices'), name)
const controllers = (xml: string) =>
  devices(xml, 'controller').flatMap(({ attributes: { type, index, model } }) =>
    type === 'scsi' ? `${index} ${model}` : [],
  )
const scsiAddresses = (xml: string) =>
  devices(xml, 'disk').flatMap(disk => {
    const { controller, target, unit } = find(disk, 'address')?.attributes ?? {}
    return controller === undefined ? [] : `${controller}:${target}:${unit}`
  })

test('a disk changes from any bus to any other, and leaves no controller behind', () => {
  for (const from of DiskBus.options) {
    for (const to of DiskBus.options) {
      const changed = patchDomain(buildDomain(withDisks(from)), withDisks(to))
      expect(parseDomain(changed).hardware).toEqual(hardwareOf(withDisks(to)))
      expect(controllers(changed)).toEqual(controllers(buildDomain(withDisks(to))))
      expect(changed.includes('qemu:override')).toBe(to === 'nvme')
    }
  }
})

test('the eighth disk gets a second controller, except on VirtIO SCSI', () => {
  const eight = (bus: DiskBus) => buildDomain(withDisks(...Array<DiskBus>(8).fill(bus)))
  expect(controllers(eight('lsi-sas'))).toEqual(['0 virtio-scsi', '1 lsisas1068', '2 lsisas1068'])
  expect(scsiAddresses(eight('lsi-sas')).slice(-2)).toEqual(['1:6:0', '2:0:0'])
  expect(scsiAddresses(eight('lsi-parallel')).slice(-2)).toEqual(['1:0:6', '2:0:0'])
  expect(scsiAddresses(eight('scsi')).slice(-2)).toEqual(['0:0:7', '0:0:8'])
})

test('a controller keeps its PCI address and its disks when the one before it is removed', () => {
  const before = buildDomain(withDisks('pvscsi', 'lsi-sas'))
  const after = patchDomain(before, withDisks('virtio', 'lsi-sas'))
  expect(controllers(after)).toEqual(['0 virtio-scsi', '1 lsisas1068'])
  expect(parseDomain(after).hardware.disks.map(disk => disk.bus)).toContain('lsi-sas')
  const address = (xml: string) =>
    find(
      devices(xml, 'controller').find(each => attribute(each, 'model') === 'lsisas1068'),
      'address',
    )
  expect(address(after)).toBeDefined()
  expect(address(after)).toEqual(address(before))
})

test('an NVMe disk keeps its slot when another is removed', () => {
  const spec = withDisks('nvme', 'nvme')
  const slots = (xml: string) => [...xml.matchAll(/name="addr" type="string" value="(\w+)"/g)].map(([, slot]) => slot)
  expect(slots(buildDomain(spec))).toEqual(['0xe', '0xf'])
  expect(slots(patchDomain(buildDomain(spec), { ...spec, disks: spec.disks.slice(1) }))).toEqual(['0xf'])
})

test.each(NicModel.options)('an adapter keeps its PCI address when it becomes %s', model => {
  const spec = testSpec()
  const changed = patchDomain(buildDomain(spec), { ...spec, nics: spec.nics.map(nic => ({ ...nic, model })) })
  expect(parseDomain(changed).hardware.nics[0]?.model).toBe(model)
  expect(attribute(find(devices(changed, 'interface')[0], 'address'), 'bus')).toBe('1')
})

test('the identity survives a change of firmware, and a config from which an earlier version has dropped it', () => {
  const biosUuid = '564d1c2a-7f3b-09e4-d1a0-5c6b7e8f9a0b'
  const identity = { biosUuid, serialNumber: 'VMware-56 4d, <1c>', generationId: crypto.randomUUID() }
  const changed = patchDomain(buildDomain(testSpec(identity)), testSpec({ ...identity, firmware: 'bios' }))
  const root = parseXml(patchDomain(changed, testSpec({ firmware: 'bios' })))
  expect(elements(find(root, 'qemu:commandline')).map(arg => attribute(arg, 'value'))).toEqual([
    '-smbios',
    `type=1,uuid=${biosUuid}`,
  ])
  expect(text(find(root, 'sysinfo', 'system', 'entry'))).toBe(identity.serialNumber)
  expect(attribute(find(root, 'os', 'smbios'), 'mode')).toBe('sysinfo')
  expect(text(find(root, 'genid'))).toBe(identity.generationId)
})
