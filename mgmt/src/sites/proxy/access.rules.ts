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

/** The only routes without a login, or about one's own account, that make sense for a visitor. */
const HARMLESS = ['', '/', '/openapi.json', '/setup', '/account/permissions']

/** These lead onwards, reveal a way in, or are only for the hosts of the cluster. */
const CLOSED = [
  '/sites/:id/api',
  '/sites/:id/vms',
  '/cluster/code',
  '/cluster/member-keys',
  '/cluster/timeline',
  '/hosts/:id/terminal',
  '/vms/:id/console/viewer',
]

/** Changes here could give access that outlasts the link: accounts, keys, and hosts that receive all secrets. */
const READ_ONLY = [
  ...['/sites', '/users', '/user-groups', '/roles', '/grants', '/tokens', '/certificate', '/installation'],
  ...['ldap', 'saml', 'single-sign-on', 'two-factor', 'security', 'customer-port', 'audit-retention'].map(
    name => `/settings/${name}`,
  ),
  ...['/cluster/actions/join', '/cluster/actions/rotate-keys', '/cluster/plans'],
  ...['/hosts/:id/security', '/hosts/:id/network-boot', '/backup-targets/:id/settings'],
  ...['change-passphrase', 'revoke-passphrase'].map(action => `/backup-targets/:id/actions/${action}`),
  '/pools/:id/actions/change-passphrase',
]

/** Whether a route can be used through a link, whatever the role. `path` is its pattern below `/api/v1`. */
export function isOpenToVisitors(method: string, path: string, permission: Permission): boolean {
  const isRead = method === 'GET' || method === 'HEAD'
  const isBelow = (prefix: string) => path === prefix || path.startsWith(`${prefix}/`)
  if (permission === 'public' || permission === 'self') return isRead && HARMLESS.includes(path)
  if (CLOSED.some(isBelow)) return false
  return isRead || !(path === '/cluster/members' || READ_ONLY.some(isBelow))
}
