import { expect, it } from 'vitest'
import { parseQemuServer } from './qemu-server.rules.ts'

const CONFIG = `#Mail server%3A B%C3%BCro
#second line
agent: 1
bios: ovmf
boot: order=scsi1;ide2;net0
cipassword: secret
cores: 4
efidisk0: local-lvm:vm-100-disk-0,efitype=4m,pre-enrolled-keys=1,size=4M
hostpci0: 0000:01:00.0
ide0: local-lvm:vm-100-cloudinit,media=cdrom
ide2: local:iso/setup.iso,media=cdrom,size=600M
memory: current=8192
name: mail
net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,firewall=1
net1: model=e1000,macaddr=BC:24:11:00:00:02,bridge=vmbr0,tag=20,link_down=1
numa: 0
ostype: win11
scsi0: local-lvm:vm-100-disk-1,iothread=1,size=32G
scsi1: local-lvm:vm-100-disk-2,size=1536M
scsi10: local-lvm:vm-100-disk-4,backup=0,size=1T
scsihw: virtio-scsi-single
smbios1: uuid=6e51303b-e166-46c9-a269-63ed8b57f801,serial=U04tNw==,base64=1
sockets: 2
tags: mail;production
tpmstate0: local-lvm:vm-100-disk-3,size=4M,version=v2.0
#qmdump#map:scsi0:drive-scsi0:local-lvm:raw:
#qmdump#map:scsi1:drive-scsi1:local-lvm:raw:
`

it.each([
  ['LF', CONFIG],
  ['CRLF', CONFIG.replaceAll('\n', '\r\n')],
])('reads the hardware of a VM from lines with %s', (_, config) => {
  expect(parseQemuServer(config)).toMatchObject({
    name: 'mail',
    description: 'Mail server: Büro\nsecond line',
    guest: { type: 'windows' },
    cpus: 8,
    sockets: 2,
    memoryMiB: 8192,
    firmware: 'uefi',
    secureBoot: true,
    tpm: true,
    bootOrder: ['disk', 'cdrom', 'network'],
    disks: [
      { file: { name: 'drive-scsi1' }, sizeBytes: 1536 * 2 ** 20, bus: 'scsi' },
      { file: { name: 'drive-scsi0' }, sizeBytes: 32 * 2 ** 30, bus: 'scsi' },
    ],
    nics: [
      { network: 'vmbr0', model: 'virtio', mac: 'bc:24:11:00:00:01', connected: true },
      { network: 'vmbr0.20', model: 'e1000', mac: 'bc:24:11:00:00:02', connected: false },
    ],
    identity: { biosUuid: '6e51303b-e166-46c9-a269-63ed8b57f801', serialNumber: 'SN-7' },
    tags: ['mail', 'production'],
  })
})

it('names what it leaves out, without values', () => {
  const notes = JSON.stringify(parseQemuServer(CONFIG).notes)
  for (const word of ['scsi10', 'setup.iso', 'cloud-init', 'firewall', 'agent, cipassword, hostpci0.'])
    expect(notes).toContain(word)
  expect(notes).not.toContain('secret')
})

it('uses the defaults of Proxmox, and ignores the settings of snapshots', () => {
  const vm = parseQemuServer('boot: dcn\nbootdisk: scsi0\nide0: a:b,size=1G\nscsi0: a:c,size=2G\n[before]\ncores: 9\n')
  expect(vm).toMatchObject({ cpus: 1, memoryMiB: 512, firmware: 'bios', bootOrder: ['cdrom', 'disk', 'network'] })
  expect(vm.disks.map(({ bus }) => bus)).toEqual(['lsi-parallel', 'ide'])
})

it.each([
  ['<html>', 'not a Proxmox VM configuration'],
  ['arch: aarch64', 'x86-64'],
])('refuses %s', (text, reason) => expect(() => parseQemuServer(text)).toThrow(reason))
