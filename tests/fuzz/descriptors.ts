import { readFileSync } from 'node:fs'
import { parseAnswers } from '../../installer/answers.ts'
import { ApiError } from '../../mgmt/src/core/api/errors.ts'
import { decodeExactly } from '../../mgmt/src/core/lib/decode-text.ts'
import type { VmDescriptor } from '../../mgmt/src/storage/content/exported-vm.rules.ts'
import { decodeDescriptor } from '../../mgmt/src/storage/content/text.rules.ts'
import { disk, drive, file, item, ovf, setting, VIRTUALBOX_OVF, VMWARE_OVF } from '../../mgmt/src/testing/ovf.ts'
import { diskDescriptor, vmx } from '../../mgmt/src/testing/vmware.ts'
import { importPlanParser, manifestParser } from '../../mgmt/src/vms/import/import.parser.ts'
import { ImportChoices } from '../../mgmt/src/vms/import/import.schema.ts'
import { reportOf } from '../../mgmt/src/vms/import/report.rules.ts'
import { inRepo } from '../lib/paths.ts'
import { accepts, asBuffers, checked, type Target } from './target.ts'

/** The parsers of text: descriptions of VMs and their disks, and answer files. */

export const PROXMOX_CONFIG = `#Mail server%3A B%C3%BCro
bios: ovmf
boot: order=scsi1;ide2;net0
cores: 4
efidisk0: local-lvm:vm-100-disk-0,efitype=4m,pre-enrolled-keys=1,size=4M
hostpci0: 0000:01:00.0
ide2: local:iso/setup.iso,media=cdrom,size=600M
memory: current=8192
name: mail
net0: virtio=BC:24:11:00:00:01,bridge=vmbr0,firewall=1
net1: model=e1000,macaddr=BC:24:11:00:00:02,bridge=vmbr0,tag=20,link_down=1
ostype: win11
scsi0: local-lvm:vm-100-disk-1,iothread=1,size=32G
scsi1: local-lvm:vm-100-disk-2,size=1536M
scsihw: virtio-scsi-single
smbios1: uuid=6e51303b-e166-46c9-a269-63ed8b57f801,serial=U04tNw==,base64=1
sockets: 2
tags: mail;production
#qmdump#map:scsi0:drive-scsi0:local-lvm:raw:
#qmdump#map:scsi1:drive-scsi1:local-lvm:raw:
[before-update]
cores: 2
`

const APPLIANCE = ovf({
  files: [file('f1', 'disk.vmdk', 'ovf:size="4096" ovf:chunkSize="1024"'), file('f2', 'setup.iso')],
  disks: [disk('d1', 'ovf:fileRef="f1"'), disk('d2', '', `\${size}`)],
  sections: `<DeploymentOptionSection>
    <Configuration ovf:id="small" ovf:default="true"><Label>Small</Label></Configuration>
    <Configuration ovf:id="large"><Label>Large</Label><Description>For many users</Description></Configuration>
  </DeploymentOptionSection>`,
  system: `<ProductSection><Property ovf:key="size" ovf:value="8">
    <Value ovf:configuration="large" ovf:value="16"/></Property></ProductSection>`,
  items: [
    item(6, 3, { ResourceSubType: 'VirtualSCSI', Address: 0 }),
    drive('d1', 10, { Parent: 3, AddressOnParent: 0 }),
    drive('d2', 11, { Parent: 3, AddressOnParent: 1 }, 'ovf:configuration="large"'),
    item(15, 12, { HostResource: 'ovf:/file/f2' }),
    item(10, 13, { Connection: 'VM Network', ResourceSubType: 'VmxNet3', Address: '00:50:56:00:00:61' }),
    setting('firmware', 'efi'),
  ],
})

const CHOICES = ImportChoices.parse({ keepMacAddresses: true, keepBiosUuid: true })
const NO_OWNERS = { ofMac: () => undefined, ofUuid: () => undefined }

const planOf = (descriptor: VmDescriptor) => checked(importPlanParser, { descriptor, choices: CHOICES })

/** Everything that a preview computes from a descriptor. */
export const previews = (descriptor: VmDescriptor): Promise<boolean> =>
  accepts(ApiError, async () => reportOf(await planOf(descriptor), NO_OWNERS))

const descriptorOf = (format: VmDescriptor['format'], files: string[], ...samples: string[]): Target => ({
  kind: 'text',
  samples: asBuffers(...samples),
  parse: (input, random) => previews({ format, text: decodeDescriptor(input), ...(random.oneIn(2) && { files }) }),
})

const BASE_DISK = diskDescriptor('vmfs', '0a0a0000', ['RW 2048 VMFS "base-flat.vmdk"'])

const vmdk: Target = {
  kind: 'text',
  samples: asBuffers(
    BASE_DISK,
    diskDescriptor('twoGbMaxExtentFlat', '0a0a0000', ['RW 1024 FLAT "base-flat.vmdk" 0', 'RW 1024 ZERO']),
    diskDescriptor('seSparse', '0a0a0001', ['RW 2048 SESPARSE "delta.vmdk"'], { cid: '0a0a0000', path: 'base.vmdk' }),
  ),
  async parse(input) {
    const sparse = { format: 'seSparse', sectors: 2048, minBytes: 512, isDirty: false } as const
    const fileDetails = [
      { name: 'web.vmdk', sizeBytes: input.length, descriptor: decodeDescriptor(input) },
      { name: 'base.vmdk', sizeBytes: BASE_DISK.length, descriptor: BASE_DISK },
      { name: 'base-flat.vmdk', sizeBytes: 2 ** 20 },
      { name: 'delta.vmdk', sizeBytes: 2 ** 20, sparse },
    ]
    const files = fileDetails.map(({ name }) => name)
    return (await planOf({ format: 'vmx', text: vmx(), files, fileDetails })).files.problems.length === 0
  },
}

const manifest: Target = {
  kind: 'text',
  samples: asBuffers(`SHA256(vm.ovf)= ${'ab'.repeat(32)}\nSHA1 (disk 1.vmdk) = ${'0c'.repeat(20)}\r\n`),
  parse: async input => (await checked(manifestParser, decodeDescriptor(input))).badLine === undefined,
}

const answers: Target = {
  kind: 'text',
  samples: asBuffers(
    /```yaml\n(.*?)```/s.exec(readFileSync(inRepo('docs/answer-file.md'), 'utf8'))?.[1] ?? '',
    'version: 1\ndisks: {system: {minSize: 480GB}}\nadministrator:\n  password: "a long password" # a comment\n',
  ),
  parse(input) {
    const decoded = decodeExactly(input)
    return 'text' in decoded && parseAnswers(decoded.text).ok
  },
}

const WITH_CD = { 'sata0.present': 'TRUE', 'sata0:0.present': 'TRUE', 'sata0:0.deviceType': 'cdrom-image' }

export const descriptorTargets: Record<string, Target> = {
  ovf: descriptorOf('ovf', ['disk.vmdk', 'setup.iso'], VMWARE_OVF, VIRTUALBOX_OVF, APPLIANCE),
  vmx: descriptorOf(
    'vmx',
    ['web.vmdk', 'setup.iso'],
    vmx(),
    vmx({ ...WITH_CD, 'sata0:0.fileName': 'setup.iso', firmware: 'efi', numvcpus: '4', annotation: 'one|0Atwo' }),
  ),
  proxmox: descriptorOf('proxmox', ['drive-scsi0', 'drive-scsi1'], PROXMOX_CONFIG),
  vmdk,
  manifest,
  answers,
}
