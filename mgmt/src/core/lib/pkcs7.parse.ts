const SEQUENCE = 0x30
/** Context-specific tag 0, of both the content and the certificates. */
const FIRST = 0xa0

interface Element {
  tag: number
  /** Including tag and length. */
  whole: Uint8Array
  content: Uint8Array
}

/** The elements of a DER sequence. Throws when one is truncated. */
function elementsOf(der: Uint8Array): Element[] {
  const found: Element[] = []
  for (let at = 0; at < der.length;) {
    const [tag = 0, short = 0] = der.subarray(at)
    const bytes = short < 0x80 ? 0 : short & 0x7f
    const length = bytes === 0 ? short : der.subarray(at + 2, at + 2 + bytes).reduce((sum, byte) => sum * 256 + byte, 0)
    const start = at + 2 + bytes
    if (bytes > 4 || start + length > der.length) throw new Error('part of it is damaged')
    found.push({ tag, whole: der.subarray(at, start + length), content: der.subarray(start, start + length) })
    at = start + length
  }
  return found
}

const inside = (der: Uint8Array, tag: number): Uint8Array =>
  elementsOf(der).find(element => element.tag === tag)?.content ?? new Uint8Array()

/**
 * Certificates (DER) of an unsigned PKCS #7 bundle (RFC 5652, `SignedData`), the format in which Windows exports a
 * chain; empty for anything else.
 */
export function pkcs7Certificates(der: Uint8Array): Uint8Array[] {
  const signedData = inside(inside(inside(der, SEQUENCE), FIRST), SEQUENCE)
  return elementsOf(inside(signedData, FIRST))
    .filter(({ tag }) => tag === SEQUENCE)
    .map(({ whole }) => whole)
}
