import {
  AndFilter,
  type Client,
  type Entry,
  EqualityFilter,
  type Filter,
  InvalidDNSyntaxError,
  NoSuchObjectError,
  NotFilter,
  OrFilter,
} from 'ldapts'
import { ApiError } from '../../core/api/errors.ts'
import { withoutDomain } from '../user.rules.ts'
import type { DirectoryUser, Group } from './directory.ts'
import type { LdapConfig } from './ldap.schema.ts'

/** Attributes that identify an entry through renames and moves: Active Directory, RFC 4530, 389 Directory Server. */
const IDS = ['objectGUID', 'entryUUID', 'nsUniqueId']
const MAX_GROUPS = 2_000

// Filters are objects and never text, so nothing that a user types can change their meaning.
const equals = (attribute: string, value: string | Buffer) => new EqualityFilter({ attribute, value })
const anyOf = (filters: Filter[]) => new OrFilter({ filters })

/** Servers return the names of attributes in their own case. */
const valuesOf = (entry: Entry, attribute: string): (string | Buffer)[] =>
  Object.entries(entry).flatMap(([name, values]) =>
    name.toLowerCase() === attribute.toLowerCase() ? [values].flat() : [],
  )
const textsOf = (entry: Entry, attributes: string[]) => attributes.flatMap(name => valuesOf(entry, name)).map(String)

const nameAttributes = ({ type }: LdapConfig) =>
  type === 'active-directory' ? ['sAMAccountName', 'userPrincipalName'] : ['uid']

async function findUser(client: Client, config: LdapConfig, filter: Filter): Promise<DirectoryUser | undefined> {
  const attributes = [...IDS, ...nameAttributes(config), 'displayName', 'cn']
  const { searchEntries } = await client.search(config.baseDn, {
    filter,
    attributes,
    explicitBufferAttributes: IDS,
    sizeLimit: 2,
  })
  const [entry, another] = searchEntries
  if (entry === undefined || another !== undefined) return undefined
  const [subject] = IDS.flatMap(name => valuesOf(entry, name).map(id => `${name}:${Buffer.from(id).toString('hex')}`))
  if (subject === undefined)
    throw new ApiError('unavailable', `The bind account can read none of ${IDS.join(', ')} in ${entry.dn}.`)
  const [fullName = ''] = textsOf(entry, ['displayName', 'cn'])
  return { dn: entry.dn, subject, names: textsOf(entry, nameAttributes(config)), fullName }
}

/** Undefined unless exactly one user has this name. Active Directory also takes `DOMAIN\name` and `name@domain`. */
export function userNamed(client: Client, config: LdapConfig, typed: string): Promise<DirectoryUser | undefined> {
  if (config.type === 'ldap') return findUser(client, config, equals('uid', typed))
  const name = withoutDomain(typed)
  const filters = [
    equals('objectClass', 'user'),
    new NotFilter({ filter: equals('objectClass', 'computer') }),
    anyOf(nameAttributes(config).map(attribute => equals(attribute, name))),
  ]
  return findUser(client, config, new AndFilter({ filters }))
}

export function userWithSubject(
  client: Client,
  config: LdapConfig,
  subject: string,
): Promise<DirectoryUser | undefined> {
  const [attribute = '', id = ''] = subject.split(':')
  return findUser(client, config, equals(attribute, Buffer.from(id, 'hex')))
}

/** Follows nested groups level by level, which every server supports. */
export async function groupsOf(client: Client, config: LdapConfig, user: DirectoryUser): Promise<Group[]> {
  const isAd = config.type === 'active-directory'
  const containing = ({ dn }: { dn: string }) =>
    (isAd ? ['member'] : ['member', 'uniqueMember']).map(name => equals(name, dn))
  const groups = new Map<string, Group>()
  let filters = [...containing(user), ...(isAd ? [] : user.names.map(name => equals('memberUid', name)))]
  while (filters.length > 0) {
    const options = { filter: anyOf(filters), attributes: ['cn'], paged: true }
    const { searchEntries } = await client.search(config.groupBaseDn || config.baseDn, options)
    const found = searchEntries.filter(({ dn }) => !groups.has(dn))
    for (const entry of found) groups.set(entry.dn, { dn: entry.dn, name: textsOf(entry, ['cn'])[0] ?? entry.dn })
    if (groups.size > MAX_GROUPS)
      throw new ApiError('unavailable', `${user.dn} is in more than ${MAX_GROUPS} groups. Narrow the group base DN.`)
    filters = found.flatMap(containing)
  }
  return [...groups.values()]
}

export async function exists(client: Client, dn: string): Promise<boolean> {
  try {
    return (await client.search(dn, { scope: 'base', attributes: ['1.1'] })).searchEntries.length > 0
  } catch (error) {
    if (error instanceof NoSuchObjectError || error instanceof InvalidDNSyntaxError) return false
    throw error
  }
}
