import { type Client, type Entry, type Filter, SizeLimitExceededError } from 'ldapts'
import { ApiError } from '../../core/api/errors.ts'
import { componentsOf, isWithin } from '../dn.rules.ts'
import type { DirectoryUser, Group } from './directory.ts'
import { allOf, anyOf, equals, IDS, not, subjectOf, textsOf, withSubject } from './entries.ts'
import type { LdapConfig } from './ldap.schema.ts'
import { exists } from './searches.ts'

/** Below the group base DN, and in the whole directory. */
const MAX_GROUPS = 2_000
const MAX_FOLLOWED = 10_000
/** Servers limit the size of a request. */
const GROUPS_PER_FILTER = 200

const tooMany = (max: number, where: string) =>
  new ApiError('unavailable', `This user is in more than ${max} groups ${where}.`)

/**
 * Where groups are searched. A group that connects a user to a mapped group can be anywhere, so this is the whole naming
 * context, or both base DNs if the bind account cannot read that.
 */
async function searchBases(client: Client, { baseDn, groupBaseDn }: LdapConfig): Promise<string[]> {
  const { searchEntries } = await client
    .search('', { scope: 'base', attributes: ['namingContexts'] })
    .catch(() => ({ searchEntries: [] }))
  const contexts = searchEntries.flatMap(entry => textsOf(entry, ['namingContexts']))
  const configured = [baseDn, groupBaseDn || baseDn]
  // Some servers hide their naming contexts.
  const domains = configured.map(base => (componentsOf(base) ?? []).filter(each => each.startsWith('dc=')).join())
  const bases = [...configured]
  for (const context of new Set([...contexts, ...domains])) {
    const isWider = configured.some(base => isWithin(base, context) && !isWithin(context, base))
    if (isWider && (await exists(client, context).catch(() => false))) bases.push(context)
  }
  return bases
    .sort((a, b) => a.length - b.length)
    .filter((base, index) => !bases.slice(0, index).some(other => isWithin(base, other)))
}

/** OpenLDAP returns 500 entries to one search, even in pages. The rest is found by excluding those that have arrived. */
async function searchAll(client: Client, base: string, filter: Filter): Promise<Entry[]> {
  const options = { attributes: ['cn', ...IDS], explicitBufferAttributes: IDS }
  try {
    return (await client.search(base, { ...options, filter, paged: true })).searchEntries
  } catch (error) {
    if (!(error instanceof SizeLimitExceededError)) throw error
  }
  const found = new Map<string, Entry>()
  while (found.size <= MAX_FOLLOWED) {
    const rest = allOf([filter, ...[...found.keys()].map(subject => not(withSubject(subject)))])
    // With a limit of its own, the library returns a truncated result instead of throwing.
    const { searchEntries } = await client.search(base, { ...options, filter: rest, sizeLimit: MAX_FOLLOWED })
    if (searchEntries.length === 0) break
    for (const entry of searchEntries) {
      const subject = subjectOf(entry)
      if (subject === undefined || found.has(subject)) throw new SizeLimitExceededError()
      found.set(subject, entry)
    }
  }
  return [...found.values()]
}

/** Follows nested groups level by level, which every server supports. Returns those below the group base DN. */
export async function groupsOf(client: Client, config: LdapConfig, user: DirectoryUser): Promise<Group[]> {
  const attributes = config.type === 'active-directory' ? ['member'] : ['member', 'uniqueMember']
  const containing = ({ dn }: { dn: string }) => attributes.map(name => equals(name, dn))
  const bases = await searchBases(client, config)
  const groups = new Map<string, Group>()
  const open = [[...containing(user), ...user.uids.map(uid => equals('memberUid', uid))]]
  while (open.length > 0) {
    const filter = anyOf(open.splice(0, GROUPS_PER_FILTER).flat())
    for (const base of bases) {
      for (const entry of await searchAll(client, base, filter)) {
        if (!groups.has(entry.dn)) open.push(containing(entry))
        groups.set(entry.dn, { dn: entry.dn, names: textsOf(entry, ['cn']) })
      }
    }
    if (groups.size > MAX_FOLLOWED) throw tooMany(MAX_FOLLOWED, 'of the directory')
  }
  const groupBase = config.groupBaseDn || config.baseDn
  const result = [...groups.values()].filter(({ dn }) => isWithin(dn, groupBase))
  if (result.length > MAX_GROUPS) throw tooMany(MAX_GROUPS, 'below the group base DN. Narrow it')
  return result
}
