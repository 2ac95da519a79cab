/** Fewer characters of an id would match by chance: "db" is in one id of ten. */
const MIN_ID_LENGTH = 8
/** A MAC address or a part of one, as Windows (52-54-00), Cisco (5254.0019), HP (525400-19) or a DHCP server writes it. */
const MAC =
  /^(?:[\da-f]{2}-){2}[\da-f-]*$|^[\da-f]{2}-[\da-f]{2}$|^(?:[\da-f]{4}|[\da-f]{6})[.-][\da-f.-]*$|^[\da-f]{12}$/

/** By chance, a MAC or IPv6 address contains one in a few short words, such as "db" or "5". */
const SHORT_HEX = /^[\da-f]{1,3}$/
const HEX_ADDRESSES = /(?<!\S)[\da-f]*:[\da-f]*:[\da-f:]*(?!\S)/g

const withColons = (word: string) => word.replace(/[.-]/g, '').replace(/..(?=.)/g, '$&:')

/** The one rule of all searches: a text in lower case, or its id, has to contain each word of `query`. */
export function matcher(query: string): (text: string, id?: string) => boolean {
  const words = query
    .toLowerCase()
    .split(/\s+/)
    .filter(Boolean)
    .map(word => ({ word, mac: MAC.test(word) && withColons(word), isShort: SHORT_HEX.test(word) }))
  return (text, id = '') =>
    words.every(
      ({ word, mac, isShort }) =>
        (text.includes(word) && (!isShort || text.replace(HEX_ADDRESSES, '').includes(word))) ||
        (mac && text.includes(mac)) ||
        (word.length >= MIN_ID_LENGTH && id.includes(word)),
    )
}
