import { type Client, type Entry, type Filter, FilterParser, InvalidDNSyntaxError, NoSuchObjectError } from 'ldapts'
import { ApiError } from '../../core/api/errors.ts'
import { componentsOf, domainOf } from '../dn.rules.ts'
import { withoutDomain } from '../user.rules.ts'
import { ACCOUNT_STATUS, isDisabled } from './account.rules.ts'
import type { DirectoryUser } from './directory.ts'
import { allOf, anyOf, equals, IDS, not, subjectOf, textsOf, withSubject } from './entries.ts'
import type { LdapConfig } from './ldap.schema.ts'

/** More than a forest has domains with the same user name. */
const MAX_CANDIDATES = 50
/** Active Directory computes it: `EU\jdoe`. */
const PRINCIPAL_NAME = 'msDS-PrincipalName'

const nameAttributes = ({ type, loginAttribute }: LdapConfig): string[] => {
  if (loginAttribute) return [loginAttribute]
  return type === 'active-directory' ? ['sAMAccountName', 'userPrincipalName'] : ['uid']
}

/** The outer parentheses are optional. Throws for a text that is no filter (RFC 4515). */
export const parseFilter = (text: string): Filter => FilterParser.parseString(text)

/** Those of `entries` that match, or all of them if none does. */
function preferring(entries: Entry[], matches: (entry: Entry) => boolean): Entry[] {
  const preferred = entries.filter(matches)
  return preferred.length > 0 ? preferred : entries
}

async function candidates(client: Client, config: LdapConfig, filter: Filter): Promise<Entry[]> {
  const isAd = config.type === 'active-directory'
  const { searchEntries } = await client.search(config.baseDn, {
    filter: allOf([
      filter,
      ...(isAd ? [equals('objectClass', 'user'), not(equals('objectClass', 'computer'))] : []),
      ...(config.userFilter ? [parseFilter(config.userFilter)] : []),
    ]),
    attributes: [
      ...new Set([
        ...IDS,
        ...ACCOUNT_STATUS,
        ...nameAttributes(config),
        isAd ? PRINCIPAL_NAME : 'uid',
        'displayName',
        'cn',
      ]),
    ],
    explicitBufferAttributes: IDS,
    sizeLimit: MAX_CANDIDATES,
  })
  // FreeIPA repeats every user below cn=compat.
  return preferring(searchEntries, ({ dn }) => !componentsOf(dn)?.includes('cn=compat'))
}

function onlyUser(config: LdapConfig, [entry, another]: Entry[]): DirectoryUser | undefined {
  if (entry === undefined || another !== undefined) return undefined
  const subject = subjectOf(entry)
  if (subject === undefined)
    throw new ApiError('unavailable', `The bind account can read none of ${IDS.join(', ')} in ${entry.dn}.`)
  const [fullName = ''] = textsOf(entry, ['displayName', 'cn'])
  const implicitUpn = textsOf(entry, ['sAMAccountName']).map(name => `${name}@${domainOf(entry.dn)}`)
  const names = [...textsOf(entry, nameAttributes(config)), ...implicitUpn]
  const status = { isDisabled: isDisabled(attribute => textsOf(entry, [attribute])[0], Date.now()) }
  return { dn: entry.dn, subject, names, uids: textsOf(entry, ['uid']), fullName, ...status }
}

/** `domain` is a NetBIOS name, which is usually the first label of the DNS name, or the DNS name itself. */
function isInDomain(entry: Entry, domain: string): boolean {
  const dnsName = domainOf(entry.dn)
  const [netbiosName = dnsName.split('.')[0]] = textsOf(entry, [PRINCIPAL_NAME]).map(name => name.split('\\')[0])
  return domain === dnsName || domain === netbiosName?.toLowerCase()
}

/** Undefined unless exactly one user has this name. Active Directory also takes `DOMAIN\name` and `name@domain`. */
export async function userNamed(client: Client, config: LdapConfig, typed: string): Promise<DirectoryUser | undefined> {
  const named = (name: string, attributes = nameAttributes(config)) =>
    candidates(client, config, anyOf(attributes.map(attribute => equals(attribute, name))))
  if (config.type === 'ldap') return onlyUser(config, await named(typed))

  const name = withoutDomain(typed)
  const found = await named(name)
  const prefix = typed.slice(0, -name.length - 1).toLowerCase()
  const [, account, suffix] = /^(.+)@([^@]+)$/.exec(name) ?? []
  if (found.length > 0 || account === undefined || config.loginAttribute)
    return onlyUser(
      config,
      preferring(found, entry => isInDomain(entry, prefix)),
    )
  // Each account also has the name of its domain as a suffix, whatever its userPrincipalName is.
  const implicit = await named(account, ['sAMAccountName'])
  return onlyUser(
    config,
    implicit.filter(({ dn }) => domainOf(dn) === suffix?.toLowerCase()),
  )
}

export const userWithSubject = async (
  client: Client,
  config: LdapConfig,
  subject: string,
): Promise<DirectoryUser | undefined> => onlyUser(config, await candidates(client, config, withSubject(subject)))

export async function exists(client: Client, dn: string): Promise<boolean> {
  try {
    return (await client.search(dn, { scope: 'base', attributes: ['1.1'] })).searchEntries.length > 0
  } catch (error) {
    if (error instanceof NoSuchObjectError || error instanceof InvalidDNSyntaxError) return false
    throw error
  }
}
