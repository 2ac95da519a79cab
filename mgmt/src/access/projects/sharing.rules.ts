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
