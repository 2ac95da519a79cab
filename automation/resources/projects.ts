import { DEFAULT_PROJECT_ID } from '../../mgmt/src/core/api/project-id.ts'
import type { Resource, Setting } from './model.ts'

/** A grant has a `projectId` too, but in its config. */
const isProject = ({ key, from }: Setting) => key === 'projectId' && from?.length === 1

export const isInProjects = ({ settings }: Resource): boolean => settings.some(isProject)

/** Where it is possible, another project means a transfer instead of a new resource. */
export function withProject(resource: Resource, isTransferable: boolean): Resource {
  const transfer = isTransferable && { action: { path: 'actions/transfer', key: 'projectId' } }
  const adapted = (each: Setting) => ({ ...each, whenAbsent: DEFAULT_PROJECT_ID, ...transfer })
  return { ...resource, settings: resource.settings.map(each => (isProject(each) ? adapted(each) : each)) }
}
