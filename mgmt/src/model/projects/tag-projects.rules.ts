import { DEFAULT_PROJECT_ID, type InProject, projectIdOf } from '../../core/api/project-id.ts'
import type { Reference } from '../../core/kinds/declarations.ts'
import type { Level } from '../../core/level/level.ts'
import type { Site } from '../../core/restore/restorer.ts'
import { hasAnyTag } from '../vms/tags.rules.ts'
import type { TagProjects } from './tag-projects.schema.ts'

export interface InTagProjects {
  readonly tagProjects?: TagProjects | undefined
}

/** Earlier versions would select VMs in all projects. */
const LEVEL = 5

export const ALL_PROJECTS: TagProjects = { scope: 'all-except', projectIds: [] }
export const ONLY_DEFAULT: TagProjects = { scope: 'only', projectIds: [DEFAULT_PROJECT_ID] }

export const coversProject = ({ scope, projectIds }: TagProjects = ALL_PROJECTS, vm: InProject): boolean =>
  projectIds.includes(projectIdOf(vm)) === (scope === 'only')

/** Whether a VM is in one of the projects of a selection, and has one of its tags in any case. */
export const isSelectedByTag = (
  { tags, tagProjects }: InTagProjects & { tags: readonly string[] },
  vm: InProject,
  ownTags: readonly string[],
): boolean => hasAnyTag(ownTags, tags) && coversProject(tagProjects, vm)

export function requireTagProjects(level: Pick<Level, 'require'>, { tagProjects }: InTagProjects): undefined {
  if (tagProjects !== undefined) level.require(LEVEL, 'Choosing the projects of tags')
}

/** Completes a new schedule or affinity rule: it acts on no VM of another project unless it says so. */
export const closedToProjects = <C extends InTagProjects>(level: number, config: C): C =>
  config.tagProjects !== undefined || level < LEVEL ? config : { ...config, tagProjects: ONLY_DEFAULT }

export const tagProjectsReference: Reference<InTagProjects> = {
  to: 'projects',
  ids: ({ tagProjects }) => tagProjects?.projectIds ?? [],
  weak: true,
}

/** To spread into a config from a settings report: the same projects in this installation. */
export const restoredTagProjects = ({ tagProjects }: InTagProjects, site: Pick<Site, 'idOf'>) =>
  tagProjects && {
    tagProjects: { ...tagProjects, projectIds: tagProjects.projectIds.flatMap(id => site.idOf('projects', id) ?? id) },
  }
