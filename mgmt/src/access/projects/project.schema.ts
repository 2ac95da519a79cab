import { z } from 'zod'
import { Description, Id, Name, Timestamp } from '../../core/api/common.schema.ts'
import { Cidr4 } from '../../network/network.schema.ts'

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

const { addressRange, poolIds, networkIds, imageIds } = ProjectConfig.shape
export const ProjectCreate = z.strictObject({
  name: Name,
  description: Description.default(''),
  addressRange: addressRange.default(null),
  poolIds: poolIds.default([]),
  networkIds: networkIds.default([]),
  imageIds: imageIds.default([]),
})
export const ProjectUpdate = ProjectConfig.extend({ name: Name }).partial()

export const ProjectTransfer = z.strictObject({ projectId: Id })
