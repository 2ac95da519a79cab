import { z } from 'zod'
import { Description, Id, Name } from '../../core/api/common.schema.ts'
import { COMPRESSED_HEAD_BYTES, MAX_DESCRIPTOR_BYTES, MAX_NAME } from '../../storage/content/exported-vm.rules.ts'
import { Checksum, WebAddress } from '../../storage/download/download.schema.ts'
import { DiskBus, NicModel } from '../devices/devices.schema.ts'
import { Cpus, MemoryMiB } from '../hardware/hardware.schema.ts'
import { Firmware, GuestType } from '../vm.schema.ts'

/** What is omitted follows from the source. The options have no defaults: earlier versions read stored downloads. */
export const ImportChoices = z.strictObject({
  name: Name.optional(),
  deploymentOption: z
    .string()
    .max(200)
    .optional()
    .meta({ description: 'size of an appliance; its default when absent' }),
  cpus: Cpus.optional(),
  memoryMiB: MemoryMiB.optional(),
  firmware: Firmware.optional(),
  guestType: GuestType.optional(),
  diskBus: DiskBus.optional().meta({ description: 'for all disks; when absent, one that the guest has a driver for' }),
  nicModel: NicModel.optional().meta({
    description: 'for all adapters; when absent, one that the guest has a driver for',
  }),
  networks: z
    .record(z.string(), Id)
    .default({})
    .meta({ description: 'the network for each of those that the source names; adapters in others are left out' }),
  keepMacAddresses: z.boolean().optional().meta({ description: 'refused when another VM has one of them' }),
  keepBiosUuid: z.boolean().optional().meta({ description: 'keep the BIOS UUID and the serial number' }),
})
export type ImportChoices = z.infer<typeof ImportChoices>

export const VmImport = ImportChoices.extend({
  uploadId: Id.meta({ description: 'an upload with all its bytes, which holds an OVA or a Proxmox backup' }),
  poolId: Id.optional().meta({ description: 'pool for the disks; the one of the host when absent' }),
  verifyManifest: z.boolean().optional().meta({ description: 'false ignores the checksums in the OVA' }),
  start: z.boolean().default(false).meta({ description: 'start it when it is created' }),
})
export type VmImport = z.infer<typeof VmImport>

/** The same with an archive that the host downloads first. */
export const VmImportRequest = VmImport.extend({
  uploadId: VmImport.shape.uploadId.optional(),
  url: WebAddress.optional().meta({ description: 'HTTPS or HTTP address of the archive, in place of an upload' }),
  checksum: Checksum.optional().meta({ description: 'SHA-256 or SHA-512 of the file at `url`' }),
}).refine(({ uploadId, url }) => (uploadId === undefined) !== (url === undefined), {
  path: ['uploadId'],
  message: 'give either an upload or a URL',
})
export type VmImportRequest = z.infer<typeof VmImportRequest>

const DescriptorText = z.string().max(MAX_DESCRIPTOR_BYTES)

export const Descriptor = z.strictObject({
  ovf: DescriptorText.optional().meta({ description: 'content of the .ovf file' }),
  proxmoxConfig: DescriptorText.optional().meta({ description: 'content of qemu-server.conf' }),
  files: z
    .array(z.string().max(MAX_NAME))
    .max(4096)
    .optional()
    .meta({ description: 'names of the files beside it, so that the report can name missing ones' }),
})
export type Descriptor = z.infer<typeof Descriptor>

export const ImportPreviewRequest = ImportChoices.extend({
  ...Descriptor.shape,
  uploadId: VmImport.shape.uploadId.optional(),
  url: WebAddress.optional().meta({ description: 'address of an archive; it is read no further than its descriptor' }),
  head: z
    .base64()
    .max(Math.ceil(COMPRESSED_HEAD_BYTES / 3) * 4)
    .optional()
    .meta({ description: 'the first 2 MiB of an archive, also of a compressed one' }),
}).refine(
  ({ ovf, proxmoxConfig, uploadId, url, head }) =>
    [ovf, proxmoxConfig, uploadId, url, head].filter(source => source !== undefined).length === 1,
  'give exactly one of ovf, proxmoxConfig, uploadId, url and head',
)
export type ImportPreviewRequest = z.infer<typeof ImportPreviewRequest>

const Sentences = (description: string) => z.array(z.string()).meta({ description })

export const ImportReport = z.strictObject({
  kept: Sentences('what stays as it was'),
  changed: Sentences('what changes, or is not imported'),
  actions: Sentences('what to do in the guest, before the export or after the import'),
  problems: Sentences('what prevents the import with these choices'),
})
export type ImportReport = z.infer<typeof ImportReport>

export const DeploymentOption = z.strictObject({ id: z.string(), label: z.string(), description: z.string() })
export type DeploymentOption = z.infer<typeof DeploymentOption>

const Availability = z.enum(['absent', 'free', 'in-use'])

/** The VM that an import with the same choices creates. */
export const ImportPreview = z.strictObject({
  name: Name.meta({ description: 'with characters replaced that no name may have' }),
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
    .meta({ description: 'whether the source states them, and whether a VM here has them already' }),
  neededFiles: z.array(z.string()).meta({ description: 'the files of its disks and CDs' }),
  report: ImportReport,
  descriptor: Descriptor.optional().meta({
    description: 'when it was read from an archive: send it in place of that to preview other choices',
  }),
})
export type ImportPreview = z.infer<typeof ImportPreview>
