import { AndFilter, type Entry, EqualityFilter, type Filter, NotFilter, OrFilter } from 'ldapts'

/** Attributes that identify an entry through renames and moves: Active Directory, RFC 4530, 389 Directory Server. */
export const IDS = ['objectGUID', 'entryUUID', 'nsUniqueId']

// Filters are objects and never text, so nothing that a user types can change their meaning.
export const equals = (attribute: string, value: string | Buffer) => new EqualityFilter({ attribute, value })
export const anyOf = (filters: Filter[]) => new OrFilter({ filters })
export const allOf = (filters: Filter[]) => new AndFilter({ filters })
export const not = (filter: Filter) => new NotFilter({ filter })

/** Servers return the names of attributes in their own case. */
const valuesOf = (entry: Entry, attribute: string): (string | Buffer)[] =>
  Object.entries(entry).flatMap(([name, values]) =>
    name.toLowerCase() === attribute.toLowerCase() ? [values].flat() : [],
  )
export const textsOf = (entry: Entry, attributes: string[]) =>
  attributes.flatMap(name => valuesOf(entry, name)).map(String)

/** The attribute that identifies the entry, with its value in hexadecimal. */
export const subjectOf = (entry: Entry): string | undefined =>
  IDS.flatMap(name => valuesOf(entry, name).map(id => `${name}:${Buffer.from(id).toString('hex')}`))[0]

export function withSubject(subject: string): Filter {
  const [attribute = '', id = ''] = subject.split(':')
  return equals(attribute, Buffer.from(id, 'hex'))
}
