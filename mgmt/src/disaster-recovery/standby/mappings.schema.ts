import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { AddressMapping, MAX_ORIGIN_TEXT } from '../../vms/backup/origin.schema.ts'

const from = (description: string) => z.string().min(1).max(MAX_ORIGIN_TEXT).meta({ description })

export const ProjectMapping = z.strictObject({ from: from('name or id of a project at the source'), projectId: Id })

export const SecurityGroupMapping = z.strictObject({
  from: from('name of a security group at the source, as `project:group` unless it is in the default project'),
  securityGroupId: Id.nullable().meta({ description: 'null lets its members run without it' }),
})

export const tenancyFields = {
  projectMappings: z.array(ProjectMapping).max(500).optional().meta({
    description: 'required for a replica from another site that is not in its default project',
  }),
  securityGroupMappings: z.array(SecurityGroupMapping).max(500).optional().meta({
    description: 'not required for a group whose namesake here contains the VM anyway, by a tag or as a mandatory one',
  }),
}

export const addressField = {
  addresses: AddressMapping.optional().meta({ description: 'gives the adapters on this network new IP addresses' }),
}

const Mappings = z.object({
  networkMappings: z.array(z.object({ from: z.string(), networkId: Id.nullable(), ...addressField })).optional(),
  ...tenancyFields,
  /** For a migration, whose source is an administrator here: what is not listed maps to what has its name. */
  byName: z.boolean().optional(),
})
export type Mappings = z.infer<typeof Mappings>

export const FailoverAddress = z.strictObject({
  mac: z.string(),
  network: z.string().meta({ description: 'its name at the source' }),
  from: z.string().nullable().meta({ description: 'null when no address in the source subnet is known' }),
  to: z.string().nullable(),
  method: z.enum(['cloud-init', 'dhcp', 'command', 'manual']).meta({ description: 'what changes it in the guest' }),
})
export type FailoverAddress = z.infer<typeof FailoverAddress>

export const FailoverAdapter = z.strictObject({
  mac: z.string(),
  network: z.string().meta({ description: 'its name where the adapter was last' }),
  change: z.enum(['omitted', 'returned']).meta({ description: 'returned: a failback brings it back' }),
})
export type FailoverAdapter = z.infer<typeof FailoverAdapter>

export const FailoverPreview = z
  .strictObject({
    name: z.string().optional().meta({ description: 'of the VM' }),
    adapters: z.array(FailoverAdapter).optional().meta({ description: 'those that the VM loses, or gets back' }),
    project: z.strictObject({
      from: z.string(),
      projectId: Id.nullable().meta({ description: 'null without a mapping' }),
    }),
    securityGroups: z.array(SecurityGroupMapping.extend({ isMapped: z.boolean() })),
    addresses: z.array(FailoverAddress),
    losesPoints: z.boolean().optional().meta({
      description: 'its pool cannot clone instantly, so its earlier recovery points are lost without `keepPoints`',
    }),
    leftBehind: z.array(z.string()).meta({ description: 'what applies to the VM only at its source' }),
  })
  .meta({ description: 'what a failover makes of the project, the security groups and the addresses of the VM' })
export type FailoverPreview = z.infer<typeof FailoverPreview>
