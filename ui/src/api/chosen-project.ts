import type { Project } from '../../../mgmt/api-types.ts'
import { DEFAULT_PROJECT_ID, projectIdOf } from '../../../mgmt/src/core/api/project-id.ts'
import { isAvailableIn } from '../../../mgmt/src/model/projects/sharing.rules.ts'
import { createStore } from '../stores/create-store.ts'
import { queryClient } from './query-client.ts'

/** The project in the top bar, if any. Lists show its resources, and forms create new ones in it. */
export const projectStore = createStore<Project | null>(null)

/** The project that the service gives a new resource: the chosen one, the user's only one, or the default project. */
export function projectOfNew(): string {
  const [only, another] = queryClient.getQueryData<Project[]>(['projects', 'list']) ?? []
  return (projectStore.get() ?? (another ? undefined : only))?.id ?? DEFAULT_PROJECT_ID
}

const OWNED = ['/vms', '/folders', '/volumes', '/uploads', '/security-groups', '/deleted-items']
const SHAREABLE = ['/networks', '/images']
const CREATING = [...OWNED, '/networks', '/images/actions/import', '/vms/actions/import']

/** Adds the project to a request that lists or creates its resources. */
export function withProject<T extends { query?: object; body?: unknown }>(method: string, path: string, options: T): T {
  const projectId = projectStore.get()?.id
  if (projectId === undefined) return options
  if (method === 'GET' && OWNED.includes(path)) return { ...options, query: { projectId, ...options.query } }
  return method === 'POST' && CREATING.includes(path)
    ? { ...options, body: { projectId, ...(options.body as object) } }
    : options
}

/** Whether an item belongs in the list of its kind. That includes what is shared with the project. */
export function isListed(kind: string, item: { id: string; projectId?: string | undefined }): boolean {
  const project = projectStore.get()
  if (project === null) return true
  if (SHAREABLE.includes(`/${kind}`)) return isAvailableIn(project, item)
  return !OWNED.includes(`/${kind}`) || projectIdOf(item) === project.id
}
