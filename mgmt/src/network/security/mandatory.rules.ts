import { ApiError } from '../../core/api/errors.ts'
import { DEFAULT_PROJECT_ID, projectIdOf } from '../../core/api/project-id.ts'
import type { Group } from './membership.rules.ts'

const invalid = (field: string, message: string) => new ApiError('invalid_request', message, { details: { field } })

/** Throws for what a mandatory group must not be. Pure. */
export function checkMandatory(group: Group, before: Group | undefined): void {
  const { mandatory, mode, vmIds, tags } = group.config
  if (mandatory === undefined) return
  if (before !== undefined && before.config.mandatory === undefined)
    throw invalid(
      'mandatory',
      `"${group.name}" would no longer block what its rules do not allow. Create a new mandatory group instead.`,
    )
  if (projectIdOf(group) !== DEFAULT_PROJECT_ID)
    throw invalid(
      'projectId',
      'Create a mandatory group in the default project, and list the projects that it applies to.',
    )
  if (vmIds.length + tags.length > 0)
    throw invalid(
      tags.length > 0 ? 'tags' : 'vmIds',
      'A mandatory group applies to whole projects, because their members can change tags and clone VMs. Remove its VMs and tags.',
    )
  if (mode === 'log') throw invalid('mode', 'A mandatory group is always enforced. Try its rules on one project first.')
}
