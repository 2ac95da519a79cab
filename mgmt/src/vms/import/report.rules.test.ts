import { describe, expect, it } from 'vitest'
import type { VmDescriptor } from '../../storage/content/exported-vm.rules.ts'
import { disk, drive, file, item, type OvfParts, ovf, setting, VIRTUALBOX_OVF } from '../../testing/ovf.ts'
import { vmx } from '../../testing/vmware.ts'
import { planImport } from './import.plan.ts'
import type { ImportChoices } from './import.schema.ts'
import { reportOf } from './report.rules.ts'

/** Whatever the source, nothing changes without a word in the report. */

function preview(descriptor: VmDescriptor, choices: Partial<ImportChoices> = {}) {
  const plan = planImport(descriptor, { networks: { LAN: 'id' }, ...choices })
  return { plan, ...reportOf(plan, { ofMac: () => undefined, ofUuid: () => undefined }) }
}
const ofOvf = (parts: OvfParts): VmDescriptor => ({ format: 'ovf', text: ovf(parts) })
const ofProxmox = (text: string): VmDescriptor => ({ format: 'proxmox', text })
const ofVmx = (settings: Record<string, string>): VmDescriptor => ({ format: 'vmx', text: vmx(settings) })
const withSettings = (xml: string, ...settings: string[]) => xml.replace('</Item>', `${settings.join('')}</Item>`)
const onIde = (os: string) => ofOvf({ os, items: [item(5, 3), drive('d1', 10, { Parent: 3 })] })

describe('a guest without a SATA driver', () => {
  it.each([
    ['Windows XP', onIde('ovf:id="1" vmw:osType="winXPProGuest"')],
    ['Windows Server 2003', onIde('ovf:id="1" vmw:osType="winNetStandardGuest"')],
    ['Windows 2000 by its number', onIde('ovf:id="58"')],
    ['Linux 2.4', onIde('ovf:id="1" vmw:osType="other24xLinuxGuest"')],
    ['Windows XP in a VMX file', ofVmx({ guestOS: 'winxppro', 'scsi0.virtualDev': 'buslogic' })],
    ['Windows Server 2003 on Proxmox', ofProxmox('ostype: w2k3\nide0: a:b,size=1G')],
  ])('is a problem until a bus is chosen: %s', (_, descriptor) => {
    const { problems, actions } = preview(descriptor)
    expect(problems).toEqual([expect.stringContaining('no SATA driver')])
    expect(actions.join()).not.toMatch(/ahci|dracut/)
    const chosen = preview(descriptor, { diskBus: 'virtio' })
    expect(chosen.problems).toEqual([])
    expect(chosen.actions).toContainEqual(expect.stringContaining('needs a driver for VirtIO'))
  })

  it('stays on a controller that exists here, and gets an adapter of its time', () => {
    const { plan, problems } = preview(ofVmx({ guestOS: 'winnetenterprise-64' }))
    expect(problems).toEqual([])
    expect(plan).toMatchObject({ disks: [{ bus: 'pvscsi' }], nics: [{ model: 'e1000' }] })
  })

  it('is warned of data disks that move to SATA', () => {
    const data = { 'ide0:0.present': 'TRUE', 'ide0:0.fileName': 'web_1.vmdk' }
    expect(preview(ofVmx({ guestOS: 'winnetstandard', ...data })).actions.join()).toContain('will not find the disks')
  })

  it.each(['windows7Server64Guest', 'winLonghornGuest', 'windows9_64Guest', 'windows2019srv_64Guest'])(
    'is not %s',
    os => expect(preview(onIde(`ovf:id="69" vmw:osType="${os}"`)).problems).toEqual([]),
  )
})

it.each([
  [
    'SR-IOV',
    ofOvf({ items: [drive('d1', 10), item(10, 20, { Connection: 'LAN', ResourceSubType: 'SriovEthernetCard' })] }),
  ],
  ['PVRDMA', ofOvf({ items: [drive('d1', 10), item(10, 20, { Connection: 'LAN', ResourceSubType: 'Vmxnet3Vrdma' })] })],
  ['rtl8139', ofProxmox('net0: rtl8139=BC:24:11:00:00:01,bridge=LAN')],
  [
    'non-persistent',
    ofOvf({ items: [withSettings(drive('d1', 10), setting('backing.diskMode', 'independent_nonpersistent'))] }),
  ],
  ['non-persistent', ofProxmox('scsi0: a:b,size=1G,snapshot=1')],
  ['was independent', ofVmx({ 'scsi0:0.mode': 'independent-persistent' })],
  ['was shared', ofOvf({ items: [withSettings(drive('d1', 10), setting('backing.sharing', 'sharingMultiWriter'))] })],
  ['was read-only', ofProxmox('scsi0: a:b,size=1G,ro=1')],
  ['backing.writeThrough', ofOvf({ items: [withSettings(drive('d1', 10), setting('backing.writeThrough', 'true'))] })],
  ['scsi0 (cache, serial)', ofProxmox('scsi0: a:b,size=1G,cache=writeback,serial=DATA')],
  ['net0 (queues)', ofProxmox('net0: virtio=BC:24:11:00:00:01,bridge=LAN,queues=4')],
  ['/dev/disk/by-id', ofOvf({})],
  ['"経理" becomes "imported"', ofOvf({ name: '経理' })],
])('names the change: %s', (words, descriptor) => {
  expect(preview(descriptor).changed).toContainEqual(expect.stringContaining(words))
})

it('gives each CPU a socket only where the source does', () => {
  const size = [item(3, 1, { VirtualQuantity: 4 })]
  expect(preview(ofOvf({ size })).kept).toContain('4 CPUs (4 sockets with 1 core)')
  const text = VIRTUALBOX_OVF.replace('Quantity>1<', 'Quantity>4<')
  expect(preview({ format: 'ovf', text }).kept).toContain('4 CPUs (1 socket with 4 cores)')
})

const onDevice = (device: string) =>
  ofOvf({
    files: [file('f1', 'disk.vmdk'), file('f2', 'data.vmdk')],
    disks: [disk('d1', 'ovf:fileRef="f1"'), disk('d2', 'ovf:fileRef="f2"')],
    items: [drive('d1', 10), device],
  })

it.each([
  ['in a CD drive', onDevice(item(15, 11, { HostResource: 'ovf:/disk/d2' }))],
  ['in a floppy drive', onDevice(item(14, 11, { HostResource: 'ovf:/disk/d2' }))],
  ['on a device without a type', onDevice('<Item><rasd:HostResource>ovf:/disk/d2</rasd:HostResource></Item>')],
  ['on a storage called cloudinit', ofProxmox('scsi0: a:b\nscsi1: cloudinit-lvm:vm-100-disk-1')],
  ['called like the cloud-init drive', ofProxmox('scsi0: a:b\nscsi1: local:100/vm-100-cloudinit-data.qcow2')],
])('takes a disk %s', (_, descriptor) => expect(preview(descriptor).plan.disks).toHaveLength(2))

it('does not take a disk twice because an empty CD drive has its id', () => {
  const { plan } = preview(ofOvf({ items: [drive('d1', 10), item(15, 'd1')] }))
  expect(plan).toMatchObject({ disks: [{}], cds: [] })
})

describe('different networks', () => {
  const adapters = (...names: string[]) => [
    drive('d1', 10),
    ...names.map((Connection, at) => item(10, 20 + at, { Connection })),
  ]
  const internal = (name: string) => `<Adapter enabled="true"><InternalNetwork name="${name}"/></Adapter>`
  const virtualBox = ofOvf({
    items: adapters('Internal', 'Internal'),
    system: `<vbox:Machine><Hardware><Network>${internal('dmz')}${internal('office')}</Network></Hardware></vbox:Machine>`,
  })
  const segment = (adapter: string, id: string) => ({
    [`${adapter}.present`]: 'TRUE',
    [`${adapter}.connectionType`]: 'pvn',
    [`${adapter}.pvnID`]: id,
  })
  const long = 'n'.repeat(200)

  it.each([
    [virtualBox, ['Internal (dmz)', 'Internal (office)']],
    [ofOvf({ items: adapters('', '') }), ['unnamed (adapter 1)', 'unnamed (adapter 2)']],
    [ofOvf({ items: adapters(`${long}a`, `${long}b`) }), [`${long} (adapter 1)`, `${long} (adapter 2)`]],
    [ofProxmox('net0: bridge=br,trunks=10;20\nnet1: bridge=br'), ['br (VLANs 10;20)', 'br (adapter 2)']],
    [
      ofVmx({ 'ethernet0.vnet': 'vmnet2', 'ethernet1.present': 'TRUE', 'ethernet1.vnet': 'vmnet3' }),
      ['vmnet2', 'vmnet3'],
    ],
    [
      ofVmx({ ...segment('ethernet0', '52 01'), ...segment('ethernet1', '52 02') }),
      ['LAN segment (52 01)', 'LAN segment (52 02)'],
    ],
  ])('can be mapped separately: %#', (descriptor, names) => {
    const { plan, changed } = preview(descriptor, {
      networks: Object.fromEntries(names.map((name, at) => [name, `id${at}`])),
    })
    expect(plan.nics.map(({ networkId }) => networkId)).toEqual(['id0', 'id1'])
    expect(changed.join()).not.toContain('become one')
  })

  it('become one only with a word in the report', () => {
    expect(preview(virtualBox, { networks: { Internal: 'id' } }).changed).toContainEqual(
      expect.stringContaining('"Internal (dmz)" and "Internal (office)" become one'),
    )
    expect(preview(ofOvf({ items: adapters('LAN', 'LAN') })).changed.join()).not.toContain('become one')
  })
})
