import { z } from 'zod'
import { defineParser, type SchemaOf } from '../../core/parsers/parser.ts'
import { BootFirmware } from '../storage.schema.ts'
import { inspectBootFirmware } from './boot.rules.ts'
import type { Inspection } from './bytes.rules.ts'
import { inspectCd } from './cd.rules.ts'
import { inspectFile } from './content.rules.ts'
import { inspectExportedVm } from './exported-vm.rules.ts'
import { type Evidence, whyUnusableDisk, whyUnusableIso } from './layout.rules.ts'
import { endsWithinData, isDirtyQcow2 } from './qcow2.rules.ts'
import { inspectTar } from './tar.rules.ts'
import { inspectVma } from './vma.rules.ts'
import { inspectSparseFault } from './vmdk/extent.rules.ts'

/** The inspections that the service runs on uploaded files, through `PoolDriver.inspect`. */

const inspection = <Input, Result, Checked>(
  name: string,
  parse: (input: Input) => Inspection<Result>,
  result: SchemaOf<Result, Checked>,
) => defineParser<Input, Result, Checked>({ name, group: 'files', parse, result })

const Size = z.int().nonnegative()
const Member = z.strictObject({ name: z.string(), position: Size, sizeBytes: Size })
const Reason = z.string().optional()

const Refusal = z.strictObject({
  kind: z.enum(['foreign-disk', 'ova', 'proxmox-backup', 'compressed', 'archive', 'other']),
  refusal: z.string(),
})

const Disk = z.strictObject({ kind: z.literal('disk') })
const Content = z.union([
  Refusal,
  z.strictObject({ kind: z.literal('iso'), label: z.string(), bootFirmware: BootFirmware }),
  z.strictObject({ kind: z.literal('compressed'), tool: z.string() }),
  Disk.extend({ format: z.enum(['vmdk', 'vhd', 'vhdx', 'vdi']) }),
  Disk.extend({ format: z.literal('raw'), isKnown: z.boolean(), needsPadding: z.literal(true).exactOptional() }),
  Disk.extend({
    format: z.literal('qcow2'),
    virtualSizeBytes: Size,
    refersToOtherFiles: z.boolean(),
    isDirty: z.boolean(),
  }),
])

const FileDetails = z.strictObject({
  name: z.string(),
  sizeBytes: Size,
  descriptor: z.string().optional(),
  sparse: z
    .strictObject({
      format: z.enum(['sparse', 'vmfsSparse', 'seSparse']),
      sectors: z.number(),
      minBytes: z.number(),
      isDirty: z.boolean(),
    })
    .optional(),
  isPartitioned: z.boolean().optional(),
})

const Descriptor = z.strictObject({
  format: z.enum(['ovf', 'vmx', 'proxmox']),
  text: z.string(),
  files: z.array(z.string()).optional(),
  fileDetails: z.array(FileDetails).optional(),
})

const VmaHeader = z.strictObject({
  sizeBytes: Size.max(2 ** 20),
  files: z.array(Member),
  devices: z.array(z.strictObject({ id: Size, name: z.string(), sizeBytes: Size })).max(256),
})

const Cd = z.strictObject({
  label: z.string(),
  bootFirmware: BootFirmware,
  sizeBytes: Size.optional().transform(size => size),
})

export const inspections = {
  content: inspection('content', inspectFile, Content),
  exportedVm: inspection('exported-vm', inspectExportedVm, z.union([Refusal, Descriptor])),
  tar: inspection(
    'tar',
    (_: undefined) => inspectTar(),
    z.array(Member.extend({ isSparse: z.literal(true).exactOptional() })),
  ),
  vma: inspection('vma', (_: undefined) => inspectVma(), VmaHeader.optional()),
  cd: inspection('cd', (_: undefined) => inspectCd(), Cd.optional()),
  bootFirmware: inspection('boot-firmware', (_: undefined) => inspectBootFirmware(), BootFirmware),
  sparseFault: inspection('sparse-fault', inspectSparseFault, z.enum(['truncated', 'damaged']).optional()),
  isDirtyQcow2: inspection('dirty-qcow2', (_: number) => isDirtyQcow2(), z.boolean()),
  endsWithinData: inspection('ends-within-data', endsWithinData, z.boolean()),
  whyUnusableIso: inspection('unusable-iso', whyUnusableIso, Reason),
  whyUnusableDisk: inspection(
    'unusable-disk',
    ({ sizeBytes, ...evidence }: Evidence & { sizeBytes: number }) => whyUnusableDisk(sizeBytes, evidence),
    Reason,
  ),
}
