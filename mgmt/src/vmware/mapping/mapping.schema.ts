import { z } from 'zod'
import { PlacementRuleConfig } from '../../cluster/affinity/affinity.schema.ts'
import { Id, Name, Timestamp } from '../../core/api/common.schema.ts'

const Options = z.strictObject({
  uplink: Name.nullable().meta({ description: 'uplink of the networks to create; null for the management uplink' }),
  keepFolders: z.boolean().meta({ description: 'put VMs into folders of the same names' }),
  keepTags: z.boolean().meta({ description: 'give VMs their tags, as `category:tag`' }),
  keepResourcePools: z.boolean().meta({ description: 'put VMs into resource pools with the same settings' }),
  keepRules: z.boolean().meta({ description: 'turn DRS rules into affinity rules as their VMs arrive' }),
})

/** The `id` of each entry identifies the object in VMware. */
const entries = <Shape extends z.ZodRawShape>(shape: Shape) => z.array(z.strictObject({ id: z.string(), ...shape }))

/** VMware uses IDs again, so an entry only applies to an object that still has its `name`. That requires level 5. */
const poolEntries = entries({ name: z.string().optional(), poolId: Id.nullable() })

/** All that it takes to import a VM without reading the whole inventory again. */
export const StoredMapping = z.strictObject({
  appliedAt: Timestamp.nullable(),
  options: Options,
  /** Without a network, the adapters are left out. `vlans` are those that the port group had when it was mapped. */
  portGroups: entries({ name: z.string(), vlans: z.string(), networkId: Id.nullable() }),
  /** Without a pool, disks go to the local pool of the importing host. */
  datastores: poolEntries,
  disks: poolEntries,
  folders: entries({ folderId: Id }),
  resourcePools: entries({ resourcePoolId: Id }),
  rules: entries({
    name: z.string(),
    ...PlacementRuleConfig.pick({ type: true, strength: true, enabled: true, hostIds: true }).shape,
    members: entries({ vmId: Id.nullable() }),
    ruleId: Id.nullable(),
  }),
  /** In lower case: the names that several VMs of the source would have here. */
  ambiguousNames: z.array(z.string()),
})
export type StoredMapping = z.infer<typeof StoredMapping>
export type MappedRule = StoredMapping['rules'][number]

const Text = z.string().trim().min(1).max(500)
const choices = (description: string) => z.record(z.string().max(500), Text).optional().meta({ description })

/** What is not specified stays as it is, or as it is proposed. */
export const VmwareMappingChoices = Options.partial().extend({
  portGroups: choices('maps the name or reference of a port group to a network, `create`, or `none` to omit adapters'),
  datastores: choices('maps the name or reference of a datastore to a pool, or `local` for that of the importing host'),
  disks: choices('maps a disk, such as `vm-42/2001`, to a pool, `local`, or `datastore` to end the exception'),
  ruleHosts: choices('maps the name or reference of a VM-host rule to hosts, separated by commas, or `none`'),
})
export type VmwareMappingChoices = z.infer<typeof VmwareMappingChoices>

export const VmwareMappingItem = z.strictObject({
  ref: z.string(),
  name: z.string(),
  detail: z.string(),
  vms: z.number().int(),
  status: z.enum(['mapped', 'proposed', 'undecided', 'unsupported']),
  choice: z.string().nullable().meta({ description: 'the current or proposed value for `apply`' }),
  target: z.string().nullable().meta({ description: 'its name here' }),
  note: z.string().nullable(),
})
export type VmwareMappingItem = z.infer<typeof VmwareMappingItem>

const Items = z.array(VmwareMappingItem)

export const VmwareMapping = z.strictObject({
  appliedAt: Timestamp.nullable(),
  ...Options.shape,
  portGroups: z.array(VmwareMappingItem.extend({ canCreate: z.boolean() })),
  datastores: Items,
  disks: Items.meta({ description: 'disks that do not follow their datastore' }),
  folders: Items,
  tags: Items,
  resourcePools: Items,
  rules: z.array(VmwareMappingItem.extend({ needsHosts: z.boolean() })),
})
export type VmwareMapping = z.infer<typeof VmwareMapping>
