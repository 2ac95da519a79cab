import { z } from 'zod'
import { Id, RuleName, Timestamp } from '../../core/api/common.schema.ts'
import { tagProjects } from '../projects/tag-projects.schema.ts'
import { TagsInput } from '../vms/vm.schema.ts'

const ids = () => z.array(Id).max(200)
const time = () => z.iso.datetime({ offset: true })

/** It covers an alert that any of the lists selects, and all alerts if they are all empty. */
export const SilenceConfig = z.strictObject({
  alertIds: ids(),
  hostIds: ids(),
  vmIds: ids(),
  tags: TagsInput,
  tagProjects,
  startsAt: time().nullable().meta({ description: 'null for immediately' }),
  endsAt: time(),
})
export type SilenceConfig = z.infer<typeof SilenceConfig>

export const SilenceCreate = z.strictObject({
  name: RuleName.meta({ description: 'the reason' }),
  alertIds: ids().default([]),
  hostIds: ids().default([]),
  vmIds: ids().default([]),
  tags: TagsInput.default([]),
  tagProjects,
  startsAt: SilenceConfig.shape.startsAt.default(null),
  endsAt: time(),
})
export const SilenceUpdate = SilenceConfig.extend({ name: RuleName }).partial()

export const Silence = z.strictObject({
  id: Id,
  name: z.string(),
  config: SilenceConfig,
  state: z.strictObject({ status: z.enum(['scheduled', 'active', 'expired']) }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Silence = z.infer<typeof Silence>
