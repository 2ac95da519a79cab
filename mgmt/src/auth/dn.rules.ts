/** One `type=value` of a DN with the separator after it. A value may be quoted, as RFC 1779 allowed. */
const PAIR = /\s*([a-z][a-z\d-]*|\d+(?:\.\d+)+)\s*=\s*(?:"((?:\\.|[^"\\])*)"\s*|((?:\\.|[^,+\\])*))([,+]|$)/isy

const decoded = (bytes: string): string =>
  new TextDecoder().decode(Uint8Array.from(bytes.split('\\').slice(1), byte => Number.parseInt(byte, 16)))

/** Escapes are single characters, or the bytes of UTF-8 in hexadecimal. */
const unescaped = (value: string): string =>
  value.replace(/((?:\\[\da-f]{2})+)|\\(.)/gis, (_, bytes: string | undefined, character: string) =>
    bytes === undefined ? character : decoded(bytes),
  )

/** Directories ignore the case of names, and repeated spaces. */
const comparable = (value: string): string =>
  unescaped(value)
    .normalize('NFC')
    .toLowerCase()
    .trim()
    .replace(/ +/g, ' ')
    .replace(/[\\,+]/g, '\\$&')

/**
 * The components of a distinguished name (RFC 4514), each in one form for all of its spellings: `CN=Sales\2C EMEA` is
 * `cn=sales\, emea`. Undefined for a text that is no DN.
 */
export function componentsOf(dn: string): string[] | undefined {
  const components: string[] = []
  let pairs: string[] = []
  PAIR.lastIndex = 0
  for (let match = PAIR.exec(dn); match !== null; match = PAIR.exec(dn)) {
    const [, type = '', quoted, plain = '', separator] = match
    pairs.push(`${type.toLowerCase()}=${comparable(quoted ?? plain)}`)
    if (separator === '+') continue
    components.push(pairs.sort().join('+'))
    pairs = []
    if (separator === '') return components
  }
  return undefined
}

/** Whether the entry is `base`, or below it. */
export function isWithin(dn: string, base: string): boolean {
  const suffix = componentsOf(base)
  return suffix !== undefined && componentsOf(dn)?.slice(-suffix.length).join() === suffix.join()
}

/** The DNS name of the domain that holds an entry: `eu.corp.example`. */
export const domainOf = (dn: string): string =>
  (componentsOf(dn) ?? []).flatMap(each => (each.startsWith('dc=') ? each.slice(3) : [])).join('.')
