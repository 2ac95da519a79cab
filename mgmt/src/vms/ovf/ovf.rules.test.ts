import { describe, expect, it } from 'vitest'
import { decodeDescriptor } from '../../storage/content/text.rules.ts'
import { disk, drive, file, item, ovf, setting, VIRTUALBOX_OVF, VMWARE_OVF } from '../../testing/ovf.ts'
import { parseOvf } from './ovf.rules.ts'

const [MIB, GIB] = [2 ** 20, 2 ** 30]
const DISK = disk('d1', 'ovf:fileRef="f1"')
const sizesOf = (xml: string, option?: string) => parseOvf(xml, option).disks.map(({ sizeBytes }) => sizeBytes / MIB)

describe('exporters', () => {
  it('VMware', () => {
    expect(parseOvf(`\uFEFF${VMWARE_OVF}`)).toMatchObject({
      name: 'web 1 & more',
      description: 'The shop',
      guest: { type: 'linux', hasAllDrivers: true },
      cpus: 4,
      memoryMiB: 6144,
      firmware: 'uefi',
      disks: [
        { file: { name: 'web 1-disk1.vmdk' }, sizeBytes: 16 * GIB },
        { file: null, sizeBytes: 2 * GIB },
      ],
      nics: [{ network: 'VM Network', model: 'vmxnet3' }],
    })
  })

  it('VirtualBox, with the details in its own section', () => {
    const machine = `<vbox:Machine uuid="{39a69c87-0433-4945-8e25-b89431544a01}"><Hardware>
      <Firmware type="EFI"/><TrustedPlatformModule type="v2_0"/>
      <Network><Adapter enabled="false" MACAddress="080027000001"/><Adapter enabled="true" MACAddress="0800270000AB" type="82540EM"/></Network>
    </Hardware></vbox:Machine></VirtualSystem>`
    expect(parseOvf(VIRTUALBOX_OVF)).toMatchObject({ guest: { type: 'windows' }, memoryMiB: 1024, firmware: 'bios' })
    expect(parseOvf(VIRTUALBOX_OVF.replace('</VirtualSystem>', machine))).toMatchObject({
      firmware: 'uefi',
      tpm: true,
      disks: [{ file: { name: 'old-disk001.vmdk' }, sizeBytes: GIB }],
      nics: [{ network: 'NAT', model: 'e1000', mac: '08:00:27:00:00:ab' }],
      identity: { biosUuid: '39a69c87-0433-4945-8e25-b89431544a01' },
    })
  })

  it('XenCenter', () => {
    const items = [
      item(21, 'a', { HostResource: 'ovf:/disk/d2', Connection: 'd2,device=1' }),
      item(19, 'd1', { Connection: 'd1,device=0' }),
      '<VirtualSystemOtherConfigurationData Name="HVM_boot_params"><Value>order=dc;firmware=uefi;</Value></VirtualSystemOtherConfigurationData>',
    ]
    const xml = ovf({ items, disks: [DISK, disk('d2', '', 2)] })
    expect([sizesOf(xml), parseOvf(xml).firmware]).toEqual([[1, 2], 'uefi'])
  })

  it.each([
    [1, 'bios', false],
    [2, 'uefi', false],
    [3, 'uefi', true],
  ])('oVirt, with BiosType %i', (type, firmware, secureBoot) => {
    const xml = ovf({
      os: 'ovf:id="80" ovirt:id="15"',
      system: `<BiosType>${type}</BiosType>`,
      disks: [disk('d1', 'ovf:fileRef="f1" ovf:parentRef="" ovf:disk-interface="VirtIO_SCSI"')],
      size: [item(3, 1, { num_of_sockets: 2, cpu_per_socket: 3, threads_per_cpu: 2 })],
      items: [
        item(17, 'x', { HostResource: 'ovf:disk/d1' }),
        item(10, 'y', { ResourceSubType: 3, MACAddress: '56:6F:00:00:00:01' }),
      ],
    })
    expect(parseOvf(xml)).toMatchObject({
      guest: { type: 'linux' },
      cpus: 12,
      sockets: 2,
      threads: 2,
      firmware,
      secureBoot,
      disks: [{ bus: 'scsi' }],
      nics: [{ model: 'virtio', mac: '56:6f:00:00:00:01' }],
    })
  })

  it('OVF 0.9', () => {
    const old = ovf()
      .replace(/<(\w+Section)/g, '<Section xsi:type="ovf:$1_Type"')
      .replace(/<\/\w+Section>/g, '</Section>')
      .replace('<VirtualSystem ', '<Content xsi:type="ovf:VirtualSystem_Type" ')
      .replace('</VirtualSystem>', '</Content>')
      .replaceAll('InstanceID', 'InstanceId')
    expect(parseOvf(old)).toEqual(parseOvf(ovf()))
  })

  it('the first releases of this product, whose Linux guests ran on VirtIO', () => {
    const items = [item(6, 3, { ResourceSubType: 'lsilogic' }), drive('d1', 10, { Parent: 3 })]
    const xml = ovf({ items, os: 'ovf:id="101"><Info>The kind of guest</Info></OperatingSystemSection><x' })
    expect(parseOvf(xml).disks).toMatchObject([{ bus: 'virtio' }])
  })
})

describe('deployment options', () => {
  const only = (options: string) => `ovf:configuration="${options}"`
  const appliance = (preset: string) =>
    ovf({
      sections: `<DeploymentOptionSection>${['lab', 'office', 'site'].map(id => `<Configuration ovf:id="${id}" ovf:default="${id === preset}"><Label ovf:msgid="${id}"/></Configuration>`).join('')}</DeploymentOptionSection>
        <Strings><Msg ovf:msgid="lab">Small</Msg></Strings>`,
      disks: [DISK, disk('small', '', 16), disk('large', '', 64)],
      size: [
        item(3, 1, { VirtualQuantity: 2 }),
        item(3, 1, { VirtualQuantity: 4 }, only('office')),
        item(3, 1, { VirtualQuantity: 8 }, only('site')),
        item(4, 2, { VirtualQuantity: 99, AllocationUnits: 'byte * 2^30' }, 'ovf:bound="max"'),
        item(4, 2, { VirtualQuantity: 1, AllocationUnits: 'byte * 2^30' }),
        item(4, 2, { VirtualQuantity: 3 }, only('office site')),
      ],
      items: [
        drive('d1', 10),
        drive('small', 11, {}, only('lab office')),
        drive('large', 11, {}, only('site')),
        item(10, 20),
        item(10, 21, {}, only('site')),
      ],
    })
  const summary = (xml: string, option?: string) => {
    const { cpus, memoryMiB, nics } = parseOvf(xml, option)
    return [cpus, memoryMiB, sizesOf(xml, option), nics.length]
  }

  it('select the default, the first, or the chosen one', () => {
    expect(summary(appliance('office'))).toEqual([4, 3072, [1, 16], 1])
    expect(summary(appliance('none'))).toEqual([2, 1024, [1, 16], 1])
    expect(summary(appliance('office'), 'site')).toEqual([8, 3072, [1, 64], 2])
    expect(parseOvf(appliance('lab')).deploymentOptions.map(({ label }) => label)).toEqual(['Small', 'office', 'site'])
    expect(() => parseOvf(appliance('lab'), 'huge')).toThrow('Choose one of: lab, office, site')
  })

  it('count only their own disks against the limit', () => {
    const ids = Array.from({ length: 36 }, (_, index) => `d${index}`)
    const items = ids.map((id, index) => drive(id, 10 + (index % 3), {}, only(`size${Math.floor(index / 3)}`)))
    expect(sizesOf(ovf({ files: [], disks: ids.map(id => disk(id)), items }))).toEqual([1, 1, 1])
  })
})

describe('disks', () => {
  const withSecond = (second: string, system = '') =>
    ovf({ disks: [DISK, second], items: [drive('d1', 10), drive('d2', 11)], system })

  it('are empty when their file reference is', () => {
    expect(parseOvf(withSecond(disk('d2', 'ovf:fileRef=""', 64))).disks[1]).toMatchObject({
      file: null,
      sizeBytes: 64 * MIB,
    })
  })

  it('take their size from a property', () => {
    const product = '<ProductSection ovf:class="app"><Property ovf:key="data" ovf:value="48"/></ProductSection>'
    expect(sizesOf(withSecond(disk('d2', '', `$\{app.data}`), product))).toEqual([1, 48])
    expect(() => parseOvf(withSecond(disk('d2', '', `$\{other}`), product))).toThrow('"other", which has no default')
  })

  it('are in the order of their controllers and addresses, with the boot disk first', () => {
    const parts = {
      files: [],
      disks: [1, 2, 3].map(size => disk(`d${size}`, '', size)),
      items: [
        item(6, 4, { Address: 1, ResourceSubType: 'lsilogicsas' }),
        item(6, 3, { Address: 0, ResourceSubType: 'VirtualSCSI' }),
        drive('d3', 10, { Parent: 4, AddressOnParent: 0 }),
        drive('d2', 11, { Parent: 3, AddressOnParent: 10 }),
        drive('d1', 12, { Parent: 3, AddressOnParent: 2 }),
      ],
    }
    expect(sizesOf(ovf(parts))).toEqual([1, 2, 3])
    expect(parseOvf(ovf(parts)).disks.map(({ bus }) => bus)).toEqual(['pvscsi', 'pvscsi', 'lsi-sas'])
    const system = '<vmw:BootOrderSection vmw:type="disk" vmw:instanceId="10"/>'
    expect(sizesOf(ovf({ ...parts, system }))).toEqual([3, 1, 2])
  })

  it('are not merged when an exporter gives them one InstanceID', () => {
    expect(sizesOf(ovf({ disks: [DISK, disk('d2', '', 2)], items: [drive('d1', 10), drive('d2', 10)] }))).toEqual([
      1, 2,
    ])
  })
})

it.each([
  ['MB', 1024],
  ['GB', 1024 ** 2],
  ['KiB', 1],
  ['byte*1024*1024', 1024],
  ['byte * 2 ^ 30', 1024 ** 2],
])('reads memory in %s', (unit, memoryMiB) => {
  expect(parseOvf(VIRTUALBOX_OVF.replace('MegaBytes', unit))).toMatchObject({ memoryMiB })
})

it.each([
  ['ovf:id="94"', 'linux'],
  ['ovf:id="36"', 'linux'],
  ['ovf:id="103"', 'windows'],
  ['ovf:id="78"', 'other'],
  ['ovf:id="1" vmw:osType="darwin19_64Guest"', 'other'],
  ['ovf:id="1" vmw:osType="winNetStandardGuest"', 'windows'],
  ['ovf:id="1" vmw:osType="vmwarePhoton64Guest"', 'linux'],
  ['ovf:id="36" vmw:osType="solaris11_64Guest"', 'other'],
])('the guest %s is %s', (os, type) => {
  expect(parseOvf(ovf({ os })).guest.type).toBe(type)
})

it('reads TPM and Secure Boot', () => {
  const items = [drive('d1', 10), setting('firmware', 'efi')]
  expect(parseOvf(ovf({ items }))).toMatchObject({ tpm: false, secureBoot: false })
  const secure = [item(34, 30, { ResourceSubType: 'vmware.vtpm' }), setting('bootOptions.efiSecureBootEnabled', 'true')]
  expect(parseOvf(ovf({ items: [...items, ...secure] }))).toMatchObject({ tpm: true, secureBoot: true })
})

it.each([
  [13, 'ovf:id="80"', '5c241f42-a87f-fa60-6af6-a46351ced001'],
  [11, 'ovf:id="80"', '421f245c-7fa8-60fa-6af6-a46351ced001'],
  [11, 'ovf:id="103"', '5c241f42-a87f-fa60-6af6-a46351ced001'],
])("VMware's UUID in hardware version %i with %s is the one that the guest saw", (version, os, biosUuid) => {
  const items = [drive('d1', 10), setting('uuid', '421f245c-7fa8-60fa-6af6-a46351ced001')]
  const serialNumber = 'VMware-42 1f 24 5c 7f a8 60 fa-6a f6 a4 63 51 ce d0 01'
  expect(parseOvf(ovf({ version, os, items })).identity).toEqual({ biosUuid, serialNumber })
})

const declaring = (encoding: string, xml: string) =>
  xml.replace(/^(<\?xml.*?\?>)?/, `<?xml version="1.0" encoding="${encoding}"?>`)

it.each([
  ['UTF-8 with a byte order mark and CRLF', (xml: string) => Buffer.from(`\uFEFF${xml.replaceAll('\n', '\r\n')}`)],
  ['UTF-16 with a byte order mark', (xml: string) => Buffer.from(`\uFEFF${xml}`, 'utf16le')],
  ['UTF-8 that is declared as UTF-16', (xml: string) => Buffer.from(declaring('utf-16', xml))],
  ['Latin-1', (xml: string) => Buffer.from(declaring('ISO-8859-1', xml), 'latin1')],
  ['a padded file', (xml: string) => Buffer.from(`\n${xml}\0\0\0`)],
  [
    'a file with a comment and CDATA',
    (xml: string) => Buffer.from(xml.replace('<Name>', '<!-- <!DOCTYPE --><Info><![CDATA[&nbsp;<b>]]></Info><Name>')),
  ],
])('reads %s', (_, encode) => {
  const xml = ovf({ name: 'Büro' })
  expect(parseOvf(decodeDescriptor(encode(xml)))).toEqual(parseOvf(xml))
})

const nested =
  '<VirtualSystemCollection><VirtualSystemCollection><VirtualSystem/></VirtualSystemCollection></VirtualSystemCollection>'

it.each([
  ['is no XML', 'KDMV', 'cannot be read'],
  ['defines entities', VMWARE_OVF.replace('<Envelope', '<!DOCTYPE x [<!ENTITY a "aaaa">]><Envelope'), 'DOCTYPE'],
  ['uses unknown entities', VMWARE_OVF.replace('The shop', '&xxe;'), 'entity'],
  ['is something else', '<html><body/></html>', 'not an OVF'],
  ['is cut off', VMWARE_OVF.slice(0, VMWARE_OVF.indexOf('<Item><rasd:Connection')), 'truncated'],
  ['is too long', ovf({ name: 'x'.repeat(4 * MIB) }), '4 MiB'],
  ['has too many tags', ovf({ system: '<a/>'.repeat(100_000) }), 'too many'],
  ['names a path as its disk', VMWARE_OVF.replace('web 1-disk1.vmdk', '../../etc/shadow'), 'not among its files'],
  [
    'names an address as its disk',
    VMWARE_OVF.replace('web 1-disk1.vmdk', 'http://files.example/x'),
    'not among its files',
  ],
  ['has an absurd disk', VMWARE_OVF.replace('capacity="16"', 'capacity="99999999"'), 'invalid size'],
  ['has a disk without a size', VMWARE_OVF.replace('capacity="16"', 'capacity="x"'), 'invalid size'],
  ['is a snapshot', VMWARE_OVF.replace('ovf:diskId="vmdisk2"', 'ovf:diskId="vmdisk2" ovf:parentRef="x"'), 'snapshot'],
  ['has a disk that nothing uses', ovf({ items: [] }), 'does not use, whose data would be lost: d1'],
  ['has a disk on an unknown device', ovf({ items: [item(33, 10, { HostResource: 'ovf:/disk/d1' })] }), 'does not use'],
  ['holds two VMs', VIRTUALBOX_OVF.replace('<VirtualSystem ', '<VirtualSystem ovf:id="a"/><VirtualSystem '), '2 VMs'],
  ['holds another VM in a nested vApp', ovf({ sections: nested, files: [file('f1', 'x')] }), '2 VMs'],
])('refuses one that %s', (_, xml, reason) => {
  expect(() => parseOvf(xml)).toThrow(reason)
})
