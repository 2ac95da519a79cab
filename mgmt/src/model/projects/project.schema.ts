import { z } from 'zod'
import { Cidr4 } from '../../core/api/address.schema.ts'
import { Description, Id, Name, Timestamp } from '../../core/api/common.schema.ts'
import { isAddress, isSubnet, normalCidr } from '../../core/lib/ip.ts'
import { DiskLimits } from '../hardware/hardware.schema.ts'

const shared = (what: string) =>
  z
    .array(Id)
    .max(500)
    .meta({ description: `${what} that are shared with the project` })

const ReachableSubnet = z
  .string()
  .max(64)
  .overwrite(text => normalCidr(text) ?? text)
  .refine(text => isSubnet(text) || isAddress(text), 'enter an IPv4 subnet or address, such as 192.168.10.0/24')

export const ProjectConfig = z.strictObject({
  description: Description,
  addressRange: Cidr4.nullable().meta({
    description: 'in which members can create overlay networks; null: they cannot',
  }),
  poolIds: shared('pools'),
  networkIds: shared('networks of other projects'),
  imageIds: shared('images of other projects'),
  reachableSubnets: z.array(ReachableSubnet).max(100).optional().meta({
    description:
      'the private subnets and addresses that its VMs reach through the NAT of a host. When absent: none, but all for a project of an earlier version',
  }),
  diskLimits: DiskLimits.optional().meta({
    description: 'apply to each disk of its VMs, unless that has lower ones; an empty object removes them',
  }),
  membersRaiseLimits: z.boolean().optional().meta({
    description: 'members can also raise and remove the limits that an administrator has set for a VM or a disk',
  }),
})
export type ProjectConfig = z.infer<typeof ProjectConfig>

export const Project = z.strictObject({
  id: Id,
  name: Name,
  config: ProjectConfig,
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Project = z.infer<typeof Project>

const { addressRange, poolIds, networkIds, imageIds, reachableSubnets, diskLimits, membersRaiseLimits } =
  ProjectConfig.shape
export const ProjectCreate = z.strictObject({
  name: Name,
  description: Description.default(''),
  addressRange: addressRange.default(null),
  poolIds: poolIds.default([]),
  networkIds: networkIds.default([]),
  imageIds: imageIds.default([]),
  reachableSubnets,
  diskLimits,
  membersRaiseLimits,
})
export const ProjectUpdate = ProjectConfig.extend({ name: Name }).partial()

const exception = (description: string) => z.boolean().default(false).meta({ description })

export const ProjectTransfer = z.strictObject({
  projectId: Id,
  keepGrants: exception('keeps the grants on a VM, which are otherwise deleted'),
  allowLinkedClones: exception('a linked clone and its source can end up in different projects'),
  allowInsertedImages: exception('a VM can keep an image inserted that its project can no longer use'),
  securityGroupIds: z.array(Id).max(50).default([]).meta({
    description: 'security groups of the new project that a VM joins, as it leaves those of the former one',
  }),
})
export type ProjectTransfer = z.infer<typeof ProjectTransfer>
