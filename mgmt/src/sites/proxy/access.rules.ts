import type { Principal } from '../../core/api/http.ts'
import { type Permission, ROLE_PERMISSIONS } from '../../core/api/permissions.ts'
import type { SiteRole } from '../site.schema.ts'

/** What the users of one site can do at another. The UI uses these rules too. */

const HIGHEST_FIRST: readonly SiteRole[] = ['administrator', 'operator', 'viewer']

/** The highest role that a caller has in full, by their role or by grants on the whole installation. */
export const roleWith = (has: (permission: Permission) => boolean): SiteRole | undefined =>
  HIGHEST_FIRST.find(role => [...ROLE_PERMISSIONS[role]].every(each => each === 'public' || has(each)))

export const lowerRole = (a: SiteRole, b: SiteRole): SiteRole =>
  HIGHEST_FIRST.indexOf(a) > HIGHEST_FIRST.indexOf(b) ? a : b

/**
 * The visitors of a site count as one token that this site has never issued: no account or grant of the same name
 * applies, and they share their limits. `token:ada/ci` would be taken for a personal token of this site's user.
 */
export const visitorOf = (site: { id: string; name: string }, user: string, role: Principal['role']): Principal => ({
  id: `site:${site.id}`,
  group: `site:${site.name}`,
  name: `${user.replaceAll('/', ':')}@${site.name}`,
  role,
  via: 'token',
})

/** The id of the site that a visitor comes from. */
export const homeOf = (principal: Principal | undefined): string | undefined =>
  principal?.via === 'token' && principal.id.startsWith('site:') ? principal.id.split(':')[1] : undefined
