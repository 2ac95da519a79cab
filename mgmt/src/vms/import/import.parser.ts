import { z } from 'zod'
import { defineParser } from '../../core/parsers/parser.ts'
import { DiskBus, Identity, NicModel } from '../../model/vms/devices.schema.ts'
import { BootDevice, Firmware, GuestType } from '../../model/vms/vm.schema.ts'
import type { VmDescriptor } from '../../storage/content/exported-vm.rules.ts'
import { parseManifest } from '../ovf/manifest.rules.ts'
import { OvaSettings } from '../ovf/settings.schema.ts'
import { planImport } from './import.plan.ts'
import { DeploymentOption, type ImportChoices } from './import.schema.ts'

const Texts = z.array(z.string())
const Count = z.int().nonnegative()
/** JSON leaves out a property that is undefined, and has null for such an element of an array. */
const orUndefined = <T>(schema: z.ZodType<T>) => schema.nullish().transform(value => value ?? undefined)
/** A number from the descriptor. JSON has null for one that is not finite, which counts as not stated. */
const Stated = z
  .number()
  .nullable()
  .transform(value => value ?? 0)

const Serial = z.hex().min(20).max(32)
const PciSlot = z.int().min(1).max(8191)

const File = z.strictObject({
  name: z.string(),
  chunks: Stated.exactOptional(),
  chunkBytes: Stated.exactOptional(),
})

const Disk = z.strictObject({
  file: File.nullable(),
  sizeBytes: Stated,
  unitBytes: z
    .number()
    .nullable()
    .transform(unit => unit ?? Infinity),
  bus: z.enum([...DiskBus.options, 'lsi-logic', 'buslogic', 'megaraid', 'ide', 'unknown']),
  traits: z.array(z.enum(['non-persistent', 'independent', 'shared', 'read-only'])).exactOptional(),
  serial: Serial.optional(),
})

const Nic = z.strictObject({
  network: z.string(),
  networkDetail: z.string().optional(),
  model: z.enum([...NicModel.options, 'other', 'unknown']),
  modelLabel: z.string().exactOptional(),
  mac: orUndefined(z.string()),
  connected: z.boolean(),
  pciSlot: PciSlot.optional(),
})

const Guest = z.strictObject({
  type: GuestType,
  hasAllDrivers: z.boolean(),
  lacksAhci: z.literal(true).exactOptional(),
  lacksE1000e: z.literal(true).exactOptional(),
  lacksVirtio: z.literal(true).exactOptional(),
})

/** What a plan has in common with its source. */
const Vm = z.strictObject({
  name: z.string(),
  description: z.string(),
  guest: Guest,
  cpus: Stated,
  sockets: Stated,
  threads: Stated,
  memoryMiB: Stated,
  firmware: Firmware,
  secureBoot: z.boolean(),
  identity: Identity,
  tags: Texts,
  cds: z.array(File),
})

const Source = Vm.extend({
  isOwnExport: z.boolean(),
  settings: OvaSettings.exactOptional(),
  tpm: z.boolean(),
  bootOrder: z.array(BootDevice),
  disks: z.array(Disk),
  showsDiskUuids: z.boolean().exactOptional(),
  nics: z.array(Nic),
  deploymentOptions: z.array(DeploymentOption),
  deploymentOption: z.string().nullable(),
  otherFiles: Texts,
  notes: z.strictObject({ omitted: Texts, changed: Texts, actions: Texts }),
})

const Extent = z.strictObject({
  name: z.string(),
  format: z.enum(['flat', 'sparse', 'vmfsSparse', 'seSparse']),
  sectors: Count,
  offset: Count,
})
const Chain = orUndefined(
  z.array(z.strictObject({ name: z.string(), uuid: z.string().exactOptional(), extents: z.array(Extent) })),
)

const Plan = Vm.extend({
  source: Source,
  disks: z.array(z.strictObject({ source: Disk, bus: DiskBus, chain: Chain, serial: orUndefined(Serial) })),
  isBusChosen: z.boolean(),
  nics: z.array(
    z.strictObject({
      source: Nic.extend({ commonName: z.string() }),
      model: NicModel,
      networkId: orUndefined(z.string()),
      mac: orUndefined(z.string()),
      pciSlot: orUndefined(PciSlot),
    }),
  ),
  files: z.strictObject({
    needed: Texts,
    missingCds: Texts,
    surplus: Texts,
    problems: Texts,
    warnings: Texts,
    chains: z.array(Chain),
  }),
})

/** Reads an OVF, a .vmx file or a Proxmox configuration, and the descriptors of VMware disks. */
export const importPlanParser = defineParser({
  name: 'import-plan',
  group: 'documents',
  parse: ({ descriptor, choices }: { descriptor: VmDescriptor; choices: ImportChoices }) =>
    planImport(descriptor, choices),
  result: Plan,
})

export const manifestParser = defineParser({
  name: 'manifest',
  group: 'documents',
  parse: parseManifest,
  result: z.strictObject({
    entries: z.array(
      z.strictObject({ file: z.string(), algorithm: z.enum(['sha1', 'sha256', 'sha512']), digest: z.string() }),
    ),
    badLine: orUndefined(Count),
  }),
})
