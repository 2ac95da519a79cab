import { useQuery } from '@tanstack/react-query'
import type { Project } from '../../../mgmt/api-types.ts'
import { list } from './list-queries.ts'
import { read, readAll, readTagged } from './query.ts'

/** Without any of them, the installation. */
export type GrantScope = { projectId?: string; folderId?: string; vmId?: string }

export const accessQueries = {
  projects: () => list('projects'),
  project: (id: string) => readTagged(['projects', 'one', id], '/projects/{id}', { params: { id } }),
  roles: () => list('roles'),
  groups: () => list('user-groups'),
  grants: () => list('grants'),
  effective: (query: GrantScope) => ({
    ...readAll(['grants', 'list', 'effective', query], '/effective-access', { query }),
    staleTime: 0,
  }),
  own: (resourceId: string) =>
    read(['account', 'permissions', resourceId], '/account/permissions', { query: { resourceId } }),
  allTokens: () => readAll(['tokens', 'list'], '/tokens'),
  personalTokens: () => readAll(['tokens', 'list', 'personal'], '/account/tokens'),
}

const NONE: readonly Project[] = []

export const useProjects = (): readonly Project[] => useQuery(accessQueries.projects()).data ?? NONE
