import type { ExternalUser } from '../external.rules.ts'

type Claims = Readonly<Record<string, unknown>>

/** What a provider has reported about a user. */
export interface Identity {
  readonly idToken: Claims & { readonly sub: string }
  /** Response of the UserInfo endpoint; empty when there is none. */
  readonly userInfo: Claims
  /** Why the UserInfo endpoint gave no claims. Some, like that of AD FS, refuse every token of a web application. */
  readonly userInfoFailure?: { readonly isRefusal: boolean; readonly error: Error }
}

const isObject = (value: unknown): value is Claims => typeof value === 'object' && value !== null

/**
 * The claim of this name, or the one inside others: `realm_access.roles`. Each key on the way may contain dots itself,
 * like the client in `resource_access.vm.example.org.roles`.
 */
export function claimNamed(claims: unknown, name: string): unknown {
  if (!isObject(claims)) return undefined
  if (Object.hasOwn(claims, name)) return claims[name]
  for (let end = name.lastIndexOf('.'); end > 0; end = name.lastIndexOf('.', end - 1)) {
    const key = name.slice(0, end)
    const found = Object.hasOwn(claims, key) ? claimNamed(claims[key], name.slice(end + 1)) : undefined
    if (found !== undefined) return found
  }
  return undefined
}

const textsIn = (value: unknown): string[] =>
  (typeof value === 'string' && value.trim() !== '') || typeof value === 'number' ? [String(value)] : []

/** `{"admins": {…}}` and `{"admins": true}` are memberships; `{"admins": false}` and `{"admins": []}` are not. */
const isGranted = (value: unknown): boolean =>
  value === true || (Array.isArray(value) ? value.length > 0 : isObject(value))

/** What identifies a group that is sent as an object. Not its display name, which need not be unique. */
const GROUP_KEYS = ['value', 'id', 'gid', 'path', 'name']

function groupsIn(entry: unknown): string[] {
  if (!isObject(entry)) return textsIn(entry)
  // Uses the path, because a subgroup can have the same name as a top-level group.
  const keys = GROUP_KEYS.filter(key => key !== 'name' || entry.path === undefined)
  const identifiers = keys.flatMap(key => textsIn(entry[key]))
  return identifiers.length > 0 ? identifiers : Object.keys(entry).filter(key => isGranted(entry[key]))
}

/** Entra ID leaves the groups out when a user has more than 200, and only says where they can be read. */
const isOverage = ({ _claim_names, hasgroups }: Claims, groupsClaim: string): boolean =>
  claimNamed(_claim_names, groupsClaim) !== undefined || (groupsClaim === 'groups' && Boolean(hasgroups))

function whyGroupsUnknown({ idToken, userInfoFailure }: Identity, groupsClaim: string): string | undefined {
  if (isOverage(idToken, groupsClaim))
    return 'You are in too many groups for the provider to list them. An administrator can have it send only the groups that are assigned to this application.'
  if (userInfoFailure === undefined) return undefined
  return `The ID token has no claim "${groupsClaim}", and the UserInfo endpoint of the provider refused the request. An administrator must add the groups to the ID token.`
}

/** How the user has authenticated at the provider. */
export const methodsIn = ({ idToken }: Identity): string[] => [idToken.amr, idToken.acr].flat().flatMap(textsIn)

/** The user in the claims of a provider. Throws when a part is missing because the provider is failing. */
export function userFrom(
  identity: Identity,
  { issuer, groupsClaim }: { issuer: string; groupsClaim: string },
): ExternalUser {
  const { idToken, userInfo, userInfoFailure } = identity
  const claims: Claims = { ...userInfo, ...idToken }
  const names = [claims.preferred_username, claims.upn].flatMap(textsIn)
  // An unverified e-mail address is no more trustworthy than the name that it would replace.
  if (names.length === 0 || String(claims.email_verified) !== 'false') names.push(...textsIn(claims.email))
  names.push(...textsIn(claims.unique_name))
  const groups = claimNamed(idToken, groupsClaim) ?? claimNamed(userInfo, groupsClaim) ?? undefined
  // The name is permanent, and a lesser role would end the sessions of the user.
  if (userInfoFailure?.isRefusal === false && (groups === undefined || names.length === 0)) throw userInfoFailure.error
  return {
    issuer,
    subject: idToken.sub,
    names,
    fullName: textsIn(claims.name)[0] ?? '',
    groups: [groups].flat(2).flatMap(groupsIn),
    whyGroupsUnknown: groups === undefined ? whyGroupsUnknown(identity, groupsClaim) : undefined,
  }
}
