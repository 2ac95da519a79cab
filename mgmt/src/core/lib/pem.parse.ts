/** One block of a PEM text (RFC 7468), normalised. */
export interface PemBlock {
  /** `CERTIFICATE`, `PRIVATE KEY`, `EC PRIVATE KEY` … */
  label: string
  pem: string
  /** True for a key that is protected by a passphrase. */
  encrypted: boolean
}

const MARK = /-----(BEGIN|END) ([A-Z0-9][A-Z0-9 ]{0,40})-----/g
/** Headers such as `Proc-Type: 4,ENCRYPTED`, which old versions of OpenSSL write before the data. */
const HEADER = /^[A-Za-z0-9-]+:.*$/gm
/** White space, and escaped line breaks from JSON and environment variables. */
const BREAKS = /\s|\\[nrt]/g

/**
 * All blocks of a PEM text. Tolerates what tools add: key store attributes, comments, a byte-order mark, other line
 * breaks, indentation. Throws a readable message when a block is truncated.
 */
export function pemBlocks(text: string): PemBlock[] {
  const marks = [...text.matchAll(MARK)]
  return marks.flatMap((mark, index) => {
    const [begin, word, label = ''] = mark
    if (word === 'END') return []
    const end = marks[index + 1]
    if (end === undefined || end[1] !== 'END' || end[2] !== label) throw new Error(`a "${label}" block is truncated`)
    const body = text.slice(mark.index + begin.length, end.index)
    const lines =
      body
        .replace(HEADER, '')
        .replace(BREAKS, '')
        .match(/.{1,64}/g) ?? []
    return {
      label,
      pem: `${[begin, ...lines, end[0]].join('\n')}\n`,
      encrypted: /ENCRYPTED/.test(label) || /^Proc-Type:.*ENCRYPTED/m.test(body),
    }
  })
}
