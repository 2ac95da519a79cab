/** The keys of the releases, written out, so that tests notice when a declaration changes one. */

export const kindPrefix = (kind: string): string => `/limiquantix/v1/${kind}/`

export const recordKey = (kind: string, id: string): string => kindPrefix(kind) + id
