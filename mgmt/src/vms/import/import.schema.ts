import { z } from 'zod'
import { Description, Id, Name, wantedProject } from '../../core/api/common.schema.ts'
import { open, refersTo } from '../../core/api/field-marks.ts'
import { Cpus, MemoryMiB } from '../../model/hardware/hardware.schema.ts'
import { DiskBus, NicModel } from '../../model/vms/devices.schema.ts'
import { Firmware, GuestType } from '../../model/vms/vm.schema.ts'
import { COMPRESSED_HEAD_BYTES, MAX_NAME } from '../../storage/content/exported-vm.rules.ts'
import { MAX_DESCRIPTOR_BYTES } from '../../storage/content/text.rules.ts'
import { MAX_DISK_DESCRIPTOR_BYTES } from '../../storage/content/vmdk/details.rules.ts'
import { Checksum, WebAddress } from '../../storage/download/download.schema.ts'

/**
 * Omitted options are derived from the source. They have no defaults, because earlier versions read stored downloads.
 */
export const ImportChoices = z.strictObject({
  name: open(Name).optional(),
  deploymentOption: open(z.string().max(200).optional()).meta({
    description: 'deployment option (size) of an appliance; by default, its own default',
  }),
  cpus: open(Cpus).optional(),
  memoryMiB: open(MemoryMiB).optional(),
  firmware: open(Firmware).optional(),
  guestType: open(GuestType).optional(),
  diskBus: open(DiskBus).optional().meta({
    description: 'bus of all disks; by default, one that the guest has a driver for',
  }),
  nicModel: open(NicModel).optional().meta({
    description: 'model of all adapters; by default, one that the guest has a driver for',
  }),
  networks: refersTo('networks', z.record(z.string(), Id).default({})).meta({
    description: 'maps each source network to a network; adapters in unmapped networks are not imported',
  }),
  keepMacAddresses: open(z.boolean().optional()).meta({
    description: 'keep the MAC addresses; refused when another VM has one of them',
  }),
  keepBiosUuid: open(z.boolean().optional()).meta({
    description: 'keep the BIOS UUID, and the serial numbers of the VM and its disks',
  }),
})
export type ImportChoices = z.infer<typeof ImportChoices>

export const VmImport = ImportChoices.extend({
  ...wantedProject,
  uploadId: refersTo('uploads', Id).meta({
    description: 'a fully transferred upload that contains an OVA, a packed VMware folder or a Proxmox backup',
  }),
  poolId: refersTo('pools', Id)
    .optional()
    .meta({ description: 'pool for the disks; by default, the one that a new VM gets' }),
  verifyManifest: open(z.boolean().optional()).meta({ description: 'false ignores the checksums in the OVA' }),
  start: open(z.boolean().default(false)).meta({ description: 'start the VM after the import' }),
})
export type VmImport = z.infer<typeof VmImport>

/** The same with an archive that the host downloads first. */
export const VmImportRequest = VmImport.extend({
  uploadId: VmImport.shape.uploadId.optional(),
  url: open(WebAddress).optional().meta({ description: 'HTTPS or HTTP URL of the archive, instead of an upload' }),
  checksum: open(Checksum).optional().meta({ description: 'SHA-256 or SHA-512 of the file at `url`' }),
}).refine(({ uploadId, url }) => (uploadId === undefined) !== (url === undefined), {
  path: ['uploadId'],
  message: 'specify either an upload or a URL',
})
export type VmImportRequest = z.infer<typeof VmImportRequest>

const DescriptorText = z.string().max(MAX_DESCRIPTOR_BYTES)

const Count = z.number().nonnegative()

export const ImportFileDetails = z.strictObject({
  name: open(z.string().max(MAX_NAME)),
  sizeBytes: open(Count),
  descriptor: open(z.string().max(MAX_DISK_DESCRIPTOR_BYTES).optional()).meta({
    description: 'text of a VMDK descriptor',
  }),
  sparse: open(
    z
      .strictObject({
        format: open(z.enum(['sparse', 'vmfsSparse', 'seSparse'])),
        sectors: open(Count),
        minBytes: open(Count),
        isDirty: open(z.boolean()),
      })
      .optional(),
  ).meta({ description: 'header of a sparse VMDK extent' }),
  isPartitioned: open(z.boolean().optional()).meta({ description: 'its data begins with a partition table' }),
})

export const Descriptor = z.strictObject({
  ovf: open(DescriptorText).optional().meta({ description: 'content of the .ovf file' }),
  vmx: open(DescriptorText).optional().meta({ description: 'content of the .vmx file' }),
  proxmoxConfig: open(DescriptorText).optional().meta({ description: 'content of qemu-server.conf' }),
  files: open(z.array(z.string().max(MAX_NAME)).max(4096).optional()).meta({
    description: 'names of the accompanying files, so that the report can list missing ones',
  }),
  fileDetails: open(z.array(ImportFileDetails).max(4096).optional()).meta({
    description: 'the same files in detail, so that snapshots and split disks can be checked',
  }),
})
export type Descriptor = z.infer<typeof Descriptor>

export const ImportPreviewRequest = ImportChoices.extend({
  ...Descriptor.shape,
  uploadId: VmImport.shape.uploadId.optional(),
  url: open(WebAddress).optional().meta({ description: 'URL of an archive; it is only read up to its descriptor' }),
  head: open(
    z
      .base64()
      .max(Math.ceil(COMPRESSED_HEAD_BYTES / 3) * 4)
      .optional(),
  ).meta({ description: 'the first 2 MiB of an archive, which may be compressed' }),
}).refine(
  ({ ovf, vmx, proxmoxConfig, uploadId, url, head }) =>
    [ovf, vmx, proxmoxConfig, uploadId, url, head].filter(source => source !== undefined).length === 1,
  'specify exactly one of ovf, vmx, proxmoxConfig, uploadId, url and head',
)
export type ImportPreviewRequest = z.infer<typeof ImportPreviewRequest>

const Sentences = (description: string) => z.array(z.string()).meta({ description })

export const ImportReport = z.strictObject({
  kept: Sentences('what is unchanged'),
  changed: Sentences('what changes, or is not imported'),
  actions: Sentences('what to do in the guest, before the export or after the import'),
  problems: Sentences('what prevents the import with these choices, or the guest from booting'),
})
export type ImportReport = z.infer<typeof ImportReport>

export const DeploymentOption = z.strictObject({ id: z.string(), label: z.string(), description: z.string() })
export type DeploymentOption = z.infer<typeof DeploymentOption>

const Availability = z.enum(['absent', 'free', 'in-use'])

/** The VM that an import with the same choices creates. */
export const ImportPreview = z.strictObject({
  name: Name.meta({ description: 'with invalid characters replaced' }),
  description: Description,
  guestType: GuestType,
  cpus: z.number().int(),
  sockets: z.number().int(),
  memoryMiB: z.number().int(),
  firmware: Firmware,
  secureBoot: z.boolean(),
  tpm: z.boolean(),
  disks: z.array(
    z.strictObject({
      file: z.string().nullable().meta({ description: 'null for an empty disk' }),
      sizeBytes: z.number(),
      bus: DiskBus,
    }),
  ),
  nics: z.array(
    z.strictObject({
      network: z.string().meta({ description: 'name of the network it was connected to' }),
      model: NicModel,
    }),
  ),
  deploymentOptions: z.array(DeploymentOption),
  deploymentOption: z.string().nullable().meta({ description: 'the selected one' }),
  identity: z
    .strictObject({ macAddresses: Availability, biosUuid: Availability })
    .meta({ description: 'whether the source specifies them, and whether an existing VM already has them' }),
  neededFiles: z.array(z.string()).meta({ description: 'the files of its disks and CDs' }),
  report: ImportReport,
  descriptor: Descriptor.optional().meta({
    description: 'present when it was read from an archive: send it instead of the archive to preview other choices',
  }),
})
export type ImportPreview = z.infer<typeof ImportPreview>
