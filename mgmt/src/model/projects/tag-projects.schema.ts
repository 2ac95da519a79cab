import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'

/** Members choose the tags of their VMs, so whatever selects VMs by tag says in which projects (ADR 219). */
export const TagProjects = z
  .strictObject({
    scope: z
      .enum(['only', 'all-except'])
      .default('only')
      .meta({ description: '`all-except` includes projects that are created later' }),
    projectIds: z.array(Id).max(500).default([]),
  })
  .refine(({ scope, projectIds }) => scope !== 'only' || projectIds.length > 0, 'select at least one project')
export type TagProjects = z.infer<typeof TagProjects>

const described = (description: string) => TagProjects.optional().meta({ description })

export const tagProjects = described('the projects in which `tags` select VMs; all when absent')
/** For the creation of something that acts on VMs. */
export const newTagProjects = described('the projects in which `tags` select VMs; by default only `default`')
