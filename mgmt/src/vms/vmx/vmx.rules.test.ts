import { describe, expect, it } from 'vitest'
import { decodeDescriptor } from '../../storage/content/text.rules.ts'
import { vmx } from '../../testing/vmware.ts'
import { parseVmx } from './vmx.rules.ts'

const device = (name: string, settings: Record<string, string>) =>
  Object.fromEntries(Object.entries({ present: 'TRUE', ...settings }).map(([key, value]) => [`${name}.${key}`, value]))
const disksOf = (text: string) => parseVmx(text).disks.map(({ file }) => file?.name)

it('reads the hardware of a VM, and reports nothing about what VMware writes into every file', () => {
  const settings = {
    annotation: 'The |22shop|22|0Aof B|C3|BCro',
    numvcpus: '8',
    'cpuid.coresPerSocket': '4',
    firmware: 'efi',
    'uefi.secureBoot.enabled': 'TRUE',
    'vtpm.present': 'TRUE',
    'encryption.data': 'only the TPM and the NVRAM are encrypted',
    'bios.bootOrder': 'ethernet0,hdd',
    ...device('sata0:0', { deviceType: 'cdrom-image', fileName: '/vmfs/volumes/iso/setup.iso' }),
    ...device('ide0:0', { deviceType: 'atapi-cdrom', fileName: 'CD/DVD drive 0', clientDevice: 'TRUE' }),
  }
  expect(parseVmx(vmx(settings))).toMatchObject({
    name: 'web',
    description: 'The "shop"\nof Büro',
    guest: { type: 'linux', hasAllDrivers: true },
    cpus: 8,
    sockets: 2,
    memoryMiB: 384,
    firmware: 'uefi',
    secureBoot: true,
    tpm: true,
    bootOrder: ['network', 'disk', 'cdrom'],
    disks: [{ file: { name: 'web.vmdk' }, bus: 'pvscsi', traits: [] }],
    cds: [{ name: 'setup.iso' }],
    nics: [{ network: 'VM Network', model: 'vmxnet3', mac: '00:50:56:00:00:61', connected: true }],
    identity: { biosUuid: '5c241f42-a87f-fa60-6af6-a46351ced061' },
    notes: { omitted: [], changed: [], actions: [] },
  })
})

it('gives each CPU a socket unless the cores are specified', () => {
  expect(parseVmx(vmx({ numvcpus: '4' })).sockets).toBe(4)
})

it.each([
  ['a byte order mark and CRLF', (text: string) => Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`)],
  ['UTF-16', (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le')],
  ['windows-1252', (text: string) => Buffer.from(text.replace('UTF-8', 'windows-1252'), 'latin1')],
  [
    'a code page, saved again as Unicode',
    (text: string) => Buffer.from(`\uFEFF${text.replace('UTF-8', 'windows-1252')}`),
  ],
  [
    'escapes in its code page',
    (text: string) => Buffer.from(text.replace('UTF-8', 'windows-1252').replace('ü', '|FC')),
  ],
  ['an unknown encoding', (text: string) => Buffer.from(text.replace('UTF-8', 'other'))],
  ['keys in capitals', (text: string) => Buffer.from(text.replace(/^\S+/gm, key => key.toUpperCase()))],
  ['values without quotes', (text: string) => Buffer.from(text.replaceAll(' = ', '=').replaceAll('"', ''))],
  ['comments', (text: string) => Buffer.from(`#!/usr/bin/vmware\n\n${text.replaceAll('"\n', '" # a = "b"\n')}`)],
  ['every line twice', (text: string) => Buffer.from(text + text)],
])('reads a file with %s', (_, encode) => {
  const text = vmx({ displayName: 'Büro' })
  expect(parseVmx(decodeDescriptor(encode(text)))).toEqual(parseVmx(text))
})

it.each([
  ['windows-1251', '\xf1\xe5\xf0\xe2\xe5\xf0', 'сервер'],
  ['Shift_JIS', '\x8c\x6f\x97\x9d', '経理'],
  ['windows-949-2000', '\xc8\xb8\xb0\xe8', '회계'],
])('reads a name in %s', (encoding, displayName, name) => {
  const bytes = Buffer.from(vmx({ '.encoding': encoding, displayName }), 'latin1')
  expect(parseVmx(decodeDescriptor(bytes)).name).toBe(name)
})

describe('disks', () => {
  it('are in the order of their addresses, whatever type their drives claim', () => {
    const text = vmx({
      ...device('scsi1:0', { fileName: 'd.vmdk' }),
      ...device('scsi0:10', { fileName: 'cdrom-archive.vmdk', deviceType: 'cdrom-image' }),
      ...device('scsi0:2', { fileName: 'b.iso.vmdk', deviceType: 'disk' }),
      ...device('scsi0:3', { fileName: 'gone.vmdk', present: 'FALSE' }),
    })
    expect(disksOf(text)).toEqual(['web.vmdk', 'b.iso.vmdk', 'cdrom-archive.vmdk', 'd.vmdk'])
    expect(parseVmx(text).notes.omitted).toEqual([expect.stringContaining('gone.vmdk')])
  })

  it('on different controllers begin with the stated boot disk, or else with the unnumbered one', () => {
    const mixed = { 'scsi0:0.fileName': 'web_1-000001.vmdk', ...device('nvme0:0', { fileName: 'web-000001.vmdk' }) }
    expect(disksOf(vmx(mixed))).toEqual(['web-000001.vmdk', 'web_1-000001.vmdk'])
    expect(parseVmx(vmx(mixed)).notes.actions).toEqual([expect.stringContaining('bios.hddOrder = "scsi0:0"')])
    expect(disksOf(vmx({ ...mixed, 'bios.hddOrder': 'scsi0:0' }))).toEqual(['web_1-000001.vmdk', 'web-000001.vmdk'])
  })

  it('keep their mode and sharing for the report', () => {
    const settings = { 'scsi0:0.mode': 'independent-nonpersistent', 'scsi0:0.sharing': 'multi-writer' }
    expect(parseVmx(vmx(settings)).disks[0]?.traits).toEqual(['non-persistent', 'shared'])
  })
})

it('tells all kinds of networks apart', () => {
  const { nics, notes } = parseVmx(
    vmx({
      ...device('ethernet1', { networkName: '', 'dvs.portgroupId': 'dvportgroup-75' }),
      ...device('ethernet2', { 'opaqueNetwork.id': 'segment-1', 'opaqueNetwork.type': 'nsx.LogicalSwitch' }),
      ...device('ethernet3', { connectionType: 'nat', startConnected: 'FALSE' }),
      ...device('ethernet4', { connectionType: 'custom', vnet: 'VMnet2' }),
      ...device('ethernet10', {
        addressType: 'static',
        address: '00:50:56:00:00:0A',
        generatedAddress: '000c29000001',
      }),
      ...device('pciPassthru31', { 'dvs.portgroupId': 'dvportgroup-76' }),
    }),
  )
  expect(nics).toMatchObject([
    { network: 'VM Network' },
    { network: 'dvportgroup-75' },
    { network: 'segment-1' },
    { network: 'NAT', connected: false },
    { network: 'VMnet2' },
    { network: 'Bridged', mac: '00:50:56:00:00:0a' },
    { network: 'dvportgroup-76', modelLabel: expect.stringContaining('SR-IOV') },
  ])
  expect(notes.omitted).toEqual([])
})

it('names what it leaves out, without values', () => {
  const settings = {
    ...device('floppy0', { fileName: 'boot.flp' }),
    ...device('pciPassthru0', { id: '00000:026:00.1' }),
    'vhv.enable': 'TRUE',
    'sched.scsi0:0.throughputCap': '500',
    'RemoteDisplay.vnc.password': 'secret',
    'checkpoint.vmState': 'web.vmss',
  }
  const notes = JSON.stringify(parseVmx(vmx(settings)).notes)
  for (const word of ['floppy drive', 'PCI passthrough', 'vhv.enable', 'throughputCap', 'vnc.password', 'suspended'])
    expect(notes).toContain(word)
  expect(notes).not.toContain('secret')
})

it.each([
  ['is empty', '', 'specifies no memory'],
  ['ends within a line', vmx().slice(0, -3), 'Line 23 '],
  ['is encrypted', 'displayName = "web"\nencryption.data = "AbC="\n', 'encrypted'],
  ['has two files for a disk', `${vmx()}scsi0:0.filename = "web-000001.vmdk"\n`, 'lines 14 and 24'],
  ['has a disk without a file', vmx({ 'scsi0:0.fileName': undefined }), 'names no file'],
  ['has a disk on an unknown device', vmx(device('nvdimm0:0', { fileName: 'pmem.vmdk' })), 'pmem.vmdk'],
  ['has a size with a unit', vmx({ memSize: '4 GB' }), 'not a number'],
])('refuses a file that %s', (_, text, reason) => expect(() => parseVmx(text)).toThrow(reason))
