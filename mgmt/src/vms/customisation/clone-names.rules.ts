import { hostNameFrom } from '../../model/guest/cloud-init.rules.ts'

/** Names of clones. Pure, and shared with the UI. */

const MAX_NAME = 63

/** `db.example.org` has a domain; `ubuntu-24.04` has none. */
const hasDomain = (name: string): boolean => /\.[A-Za-z][^.]*$/.test(name)

/** `web-1`, `web-2` …, or `db-1.example.org`. A name is shortened where its number would not fit. */
export function cloneNames(name: string, count: number): string[] {
  if (count === 1) return [name]
  const dot = hasDomain(name) ? name.indexOf('.') : name.length
  const maxLength = MAX_NAME - `-${count}`.length
  const domain = name.slice(dot, dot + maxLength - 1)
  const stem = name.slice(0, Math.min(dot, maxLength - domain.length))
  return Array.from({ length: count }, (_, index) => `${stem}-${index + 1}${domain}`)
}

/**
 * Dots that do not start a domain are replaced; otherwise all clones of `ubuntu-24.04` would have the host name
 * `ubuntu-24`.
 */
export const hostNameOfClone = (name: string): string =>
  hostNameFrom(hasDomain(name) ? name : name.replaceAll('.', '-'))
