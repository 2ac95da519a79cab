import { z } from 'zod'
import { Cidr4 } from '../../core/api/address.schema.ts'
import { Description, Id, Name, Timestamp } from '../../core/api/common.schema.ts'
import { DiskLimits } from '../hardware/hardware.schema.ts'

const shared = (what: string) =>
  z
    .array(Id)
    .max(500)
    .meta({ description: `${what} that are shared with the project` })

export const ProjectConfig = z.strictObject({
  description: Description,
  addressRange: Cidr4.nullable().meta({
    description: 'in which members can create overlay networks; null: they cannot',
  }),
  poolIds: shared('pools'),
  networkIds: shared('networks of other projects'),
  imageIds: shared('images of other projects'),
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

const { addressRange, poolIds, networkIds, imageIds, diskLimits, membersRaiseLimits } = ProjectConfig.shape
export const ProjectCreate = z.strictObject({
  name: Name,
  description: Description.default(''),
  addressRange: addressRange.default(null),
  poolIds: poolIds.default([]),
  networkIds: networkIds.default([]),
  imageIds: imageIds.default([]),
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
