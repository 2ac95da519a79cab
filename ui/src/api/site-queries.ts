import { queryOptions } from '@tanstack/react-query'
import type { Session, Site } from '../../../mgmt/api-types.ts'
import { ROLE_PERMISSIONS } from '../../../mgmt/src/core/api/permissions.ts'
import { SUPPORTED_LEVEL } from '../../../mgmt/src/core/level/level.rules.ts'
import { lowerRole, roleWith } from '../../../mgmt/src/sites/proxy/access.rules.ts'
import { visitedSite } from '../util/visited-site.ts'
import { readPages } from './client.ts'
import { read, readAll } from './query.ts'
import { queryClient } from './query-client.ts'

const POLL_MS = 10_000

export const siteQueries = {
  /** The partners of the site that is shown. At a visited site, that is only home. */
  list: () => readAll(['sites', 'list'], '/sites'),
  /** The partners of home, whose events do not arrive during a visit. */
  ofHome: () =>
    queryOptions({
      queryKey: ['sites', 'list', 'home'],
      queryFn: ({ signal }) => readPages<Site>('/sites', { atHome: true, signal }),
      refetchInterval: visitedSite === undefined ? false : POLL_MS,
    }),
  former: () => queryOptions({ ...read(['sites', 'former'], '/former-sites'), staleTime: 0 }),
  dependents: (id: string) =>
    queryOptions({ ...read(['sites', 'dependents', id], '/sites/{id}/dependents', { params: { id } }), staleTime: 0 }),
  ownSummary: () => queryOptions({ ...read(['sites', 'own'], '/cluster/summary'), refetchInterval: POLL_MS }),
  vms: (id: string, search: string) =>
    queryOptions({
      ...read(['sites', 'vms', id, search], '/sites/{id}/vms', { params: { id }, query: { search } }),
      retry: false,
      staleTime: 0,
    }),
}

export const isVisited = ({ id, name }: Site): boolean =>
  [id, name.toLowerCase()].includes(visitedSite?.toLowerCase() ?? '')

/** Why this UI cannot show a site, even while it responds. */
export function whyClosed({ name, state: { status, granted, level, version } }: Site): string | null {
  if (status === 'removed') return `${name} has removed this site.`
  if (granted === null || level === null) return `${name} has not responded yet.`
  if (granted.role === null) return `${name} gives this site no role.`
  if (Math.abs(level - SUPPORTED_LEVEL) <= 1) return null
  return `${name} runs version ${version}, which is too far from this one. Open it at its own address.`
}

/** The session with the role that applies at the visited site, so that buttons say what is not allowed there. */
export async function asVisitor(session: Session): Promise<Session> {
  const own = roleWith(permission => session.permissions.includes(permission))
  if (visitedSite === undefined || own === undefined || session.mustEnrol) return session
  const sites = await queryClient.fetchQuery({ ...siteQueries.ofHome(), staleTime: 0 })
  const role = lowerRole(own, sites.find(isVisited)?.state.granted?.role ?? 'viewer')
  return { ...session, role, permissions: [...ROLE_PERMISSIONS[role]], scopedPermissions: [] }
}
