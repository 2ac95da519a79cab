import { type InProject, projectIdOf } from '../../core/api/project-id.ts'
import type { ProjectConfig } from './project.schema.ts'

export const sharedIdsOf = ({ poolIds, networkIds, imageIds }: ProjectConfig): string[] => [
  ...poolIds,
  ...networkIds,
  ...imageIds,
]

/** Whether a project owns a pool, network or image, or it is shared with the project. Pools count as the default project's. */
export const isAvailableIn = (
  project: { id: string; config: ProjectConfig } | undefined,
  resource: InProject & { id: string },
): boolean =>
  project !== undefined && (projectIdOf(resource) === project.id || sharedIdsOf(project.config).includes(resource.id))

/** Every project can keep disks in the local storage of the hosts, which has no `source`. */
export const isPoolAvailableIn = (
  project: { id: string; config: ProjectConfig } | undefined,
  pool: { id: string; config: { source?: unknown } },
): boolean => pool.config.source === undefined || isAvailableIn(project, pool)
