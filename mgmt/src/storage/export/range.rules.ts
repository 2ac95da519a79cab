/** The bytes of a file that a request asks for; `last` is included. */
export interface Range {
  first: number
  last: number
}

/**
 * The single range in a `Range` header: undefined for the whole file, and when there are several or the header is
 * invalid; `outside` when the file has no such bytes.
 */
export function parseRange(header: string | undefined, sizeBytes: number): Range | undefined | 'outside' {
  const [, from = '', to = ''] = /^bytes=(\d{0,15})-(\d{0,15})$/.exec(header?.trim() ?? '') ?? []
  if (from === '' && to === '') return undefined
  if (from === '')
    return Number(to) === 0 ? 'outside' : { first: Math.max(0, sizeBytes - Number(to)), last: sizeBytes - 1 }
  const last = to === '' ? sizeBytes - 1 : Math.min(Number(to), sizeBytes - 1)
  if (to !== '' && Number(to) < Number(from)) return undefined
  return Number(from) >= sizeBytes ? 'outside' : { first: Number(from), last }
}
