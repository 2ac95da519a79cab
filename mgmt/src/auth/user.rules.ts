/** The user that every installation has. It cannot be deleted, and the console menu can always let it log in. */
export const ADMINISTRATOR = 'admin'

/** Names that tasks and the audit log reserve for actors that are not users. */
const RESERVED = new Set(['anonymous', 'console', 'system', 'unknown'])

/** Includes users of external providers who have logged in here. */
export const MAX_USERS = 5_000

export const MAX_NAME_LENGTH = 64
/** Only ASCII, so that no name can look like another one in the audit log. */
export const NAME_PATTERN = /^[a-z0-9][a-z0-9._@+-]*$/

/** User names are compared in lower case, as most directories do. */
export const plainName = (typed: string): string => typed.trim().toLowerCase()

/** Active Directory also takes `DOMAIN\name`. */
export const withoutDomain = (typed: string): string => typed.replace(/^[^\\]+\\(?=.)/, '')

/** Failed logins count together for the spellings that a directory takes for one account. */
export const accountOf = (typed: string): string => plainName(withoutDomain(typed).normalize('NFKC'))

/** The user who answers for an actor of the audit log: personal tokens count as their owner. */
export const userBehind = (who: string): string => /^token:([^/]+)\//.exec(who)?.[1] ?? who

export const isReserved = (name: string): boolean => name === ADMINISTRATOR || RESERVED.has(name)

/** Services that identify users. `single-sign-on` is OpenID Connect. */
export const EXTERNAL_SOURCES = ['single-sign-on', 'saml', 'ldap'] as const
