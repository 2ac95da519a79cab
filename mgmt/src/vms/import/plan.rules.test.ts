import { expect, it } from 'vitest'
import { disk, drive, file, item, type OvfParts, ovf, setting } from '../../testing/ovf.ts'
import { planImport } from './import.plan.ts'
import type { ImportChoices } from './import.schema.ts'
import { reportOf } from './report.rules.ts'

const NOBODY = { ofMac: () => undefined, ofUuid: () => undefined }
const plan = (parts: OvfParts, choices: Partial<ImportChoices> = {}, files?: string[]) =>
  planImport({ format: 'ovf', text: ovf(parts), files }, { networks: { LAN: 'id' }, ...choices })
const report = (...given: Parameters<typeof plan>) => reportOf(plan(...given), NOBODY)

const machine = (osType: string, firmware: string, controller: string, adapter: string): OvfParts => ({
  os: `ovf:id="1" vmw:osType="${osType}"`,
  items: [
    item(6, 3, { ResourceSubType: controller }),
    drive('d1', 10, { Parent: 3 }),
    item(10, 20, { Connection: 'LAN', ResourceSubType: adapter }),
    setting('firmware', firmware),
  ],
})

it.each([
  ['ubuntu64Guest', 'efi', 'VirtualSCSI', 'VmxNet3', 'virtio', 'virtio', false],
  ['rhel7_64Guest', 'bios', 'VirtualSCSI', 'VmxNet3', 'pvscsi', 'vmxnet3', false],
  ['sles15_64Guest', 'bios', 'lsilogicsas', 'E1000', 'lsi-sas', 'e1000', false],
  ['centos7_64Guest', 'bios', 'lsilogic', 'PCNet32', 'sata', 'virtio', true],
  ['rhel9_64Guest', 'efi', 'VirtualSCSI', 'E1000E', 'sata', 'e1000e', true],
  ['rhel9_64Guest', 'efi', 'vmware.nvme.controller', 'VmxNet3', 'nvme', 'vmxnet3', false],
  ['windows2019srv_64Guest', 'bios', 'lsilogicsas', 'VmxNet3', 'sata', 'e1000e', false],
  ['windows7_64Guest', 'bios', 'AHCI', 'E1000', 'sata', 'e1000', false],
  ['windows11_64Guest', 'efi', 'virtio-scsi', 'virtio', 'scsi', 'virtio', false],
  ['freebsd13_64Guest', 'bios', 'VirtualSCSI', 'VmxNet3', 'pvscsi', 'vmxnet3', false],
])(
  '%s with %s on %s and %s first starts on %s and %s',
  (os, firmware, controller, adapter, bus, model, needsDracut) => {
    const planned = plan(machine(os, firmware, controller, adapter))
    expect([planned.disks[0]?.bus, planned.nics[0]?.model]).toEqual([bus, model])
    const { actions, problems } = reportOf(planned, NOBODY)
    expect([actions.join().includes('dracut'), problems]).toEqual([needsDracut, []])
  },
)

it('guest type, bus and model can be chosen, but no bus that UEFI cannot boot from', () => {
  const parts = machine('rhel9_64Guest', 'efi', 'VirtualSCSI', 'VmxNet3')
  expect(plan(parts, { guestType: 'windows' }).nics).toMatchObject([{ model: 'e1000e' }])
  expect(plan(parts, { diskBus: 'scsi', nicModel: 'e1000' })).toMatchObject({
    disks: [{ bus: 'scsi' }],
    nics: [{ model: 'e1000' }],
  })
  expect(report(parts, { diskBus: 'pvscsi' }).problems).toEqual([expect.stringContaining('UEFI firmware cannot boot')])
})

it.each([
  ['Müller Büro', 'Muller-Buro'],
  ['Straße Łódź', 'Strasse-Lodz'],
  ['web - test (2)', 'web-test-2'],
  ['a--b%2fc', 'a--b-c'],
  ['Бухгалтерия Йошкар-Ола', 'Bukhgalteriya-Yoshkar-Ola'],
  ['Λογιστήριο', 'Logistirio'],
  ['経理', 'imported'],
])('the name %s becomes %s', (name, expected) => expect(plan({ name }).name).toBe(expected))

it.each([
  [8, 4, 2, 'kept'],
  [12, 1, 6, 'changed'],
] as const)('%i CPUs with %i cores per socket get %i sockets', (cpus, cores, sockets, part) => {
  const parts = { size: [item(3, 1, { VirtualQuantity: cpus, CoresPerSocket: cores })] }
  expect(plan(parts)).toMatchObject({ cpus, sockets })
  expect(report(parts)[part][0]).toContain(`${sockets} sockets`)
})

it('keeps MAC addresses on request, and never gives one to two adapters', () => {
  const nic = (id: number, Address: string, Connection = 'LAN') => item(10, id, { Connection, Address })
  const adapters = [
    nic(20, '00-50-56-00-00-01'),
    nic(21, '00:50:56:00:00:01'),
    nic(22, 'ff:ff:ff:ff:ff:ff'),
    nic(23, '', 'constructor'),
  ]
  const parts = { items: [drive('d1', 10), ...adapters] }
  expect(plan(parts).nics.filter(({ mac }) => mac)).toEqual([])
  const kept = plan(parts, { keepMacAddresses: true })
  expect(kept.nics.map(({ mac }) => mac)).toEqual(['00:50:56:00:00:01', undefined, undefined, undefined])
  const { problems, changed } = reportOf(kept, { ...NOBODY, ofMac: () => 'web' })
  expect(problems).toEqual([expect.stringContaining('belongs to "web')])
  expect(changed).toContain('Network adapter 4 is not imported: no network was chosen for "constructor".')
})

it('names everything that is not imported', () => {
  const parts = {
    files: [file('f1', 'disk.vmdk'), file('f2', 'vm.nvram'), file('f3', 'tools.iso')],
    disks: [disk('d1', 'ovf:fileRef="f1"'), disk('spare')],
    system: '<ProductSection><Property ovf:key="root_password"/></ProductSection><EulaSection/><x:BackupSection/>',
    items: [
      drive('d1', 10),
      item(14, 11),
      item(15, 12, { HostResource: 'ovf:/file/f3' }),
      item(1, 13, { ResourceSubType: 'vmware.pci.passthrough' }),
      item(77, 14, { ElementName: 'Dongle' }),
      setting('nestedHVEnabled', 'true'),
      setting('cpuHotAddEnabled', 'false'),
    ],
  }
  const { changed, actions } = report(parts, {}, ['disk.vmdk', 'vm.nvram', 'vm.mf', 'tpm.dat'])
  const named = [
    'vm.nvram',
    'tools.iso',
    'spare',
    'floppy',
    'PCI',
    'Dongle',
    'BackupSection',
    'applied: nestedHVEnabled.',
    'other files (tpm.dat)',
  ]
  for (const word of named) expect(changed.join()).toContain(word)
  for (const word of ['root_password', 'licence']) expect(actions.join()).toContain(word)
})

it.each([
  ['My%20B%C3%BCro.vmdk', '', ['My Bu\u0308ro.VMDK'], true],
  ['disks/a.vmdk', '', ['a.vmdk'], true],
  ['a', 'ovf:chunkSize="4" ovf:size="8"', ['a.000000000', 'a.000000001'], true],
  ['a', 'ovf:chunkSize="4" ovf:size="9"', ['a.000000000', 'a.000000001'], false],
  ['a', 'ovf:chunkSize="4"', ['a.000000000', 'a.000000002'], false],
])('the file %s %s among %j is complete: %s', (name, attributes, present, isComplete) => {
  const { files } = plan({ files: [file('f1', name, attributes)] }, {}, present)
  expect(files).toMatchObject(
    isComplete ? { needed: present, problems: [] } : { needed: [], problems: [expect.stringContaining(`: ${name}.`)] },
  )
})
