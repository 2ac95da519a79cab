/** Which headers cross a link. The other site's responses appear under this site's origin, so it gets no say there. */

type Received = Readonly<Record<string, string | string[] | undefined>>

const OF_REQUESTS = [
  ...['accept', 'content-type', 'content-length', 'if-match', 'if-none-match', 'if-range', 'range'],
  ...['idempotency-key', 'last-event-id', 'upload-offset', 'x-lqx-accept-loss'],
  ...['sec-websocket-key', 'sec-websocket-version', 'sec-websocket-protocol'],
]
const OF_RESPONSES = [
  'content-length',
  'content-range',
  'accept-ranges',
  'etag',
  'allow',
  'retry-after',
  'idempotency-replayed',
  'upload-offset',
]
const OF_UPGRADES = ['sec-websocket-accept', 'sec-websocket-protocol']

/** Types that a browser runs neither as a page nor as a script or a style. */
const INERT = /^(application\/(json|jsonl|gzip|yaml)|text\/(plain|csv|event-stream)|image\/png)(; ?charset=utf-8)?$/i

const only = (names: readonly string[], headers: Received): Record<string, string> =>
  Object.fromEntries(names.flatMap(name => (typeof headers[name] === 'string' ? [[name, headers[name]]] : [])))

export const requestHeaders = (headers: Received) => only(OF_REQUESTS, headers)
export const upgradeHeaders = (headers: Received) => only(OF_UPGRADES, headers)

/** `base` is where this site serves the other one's `/api/v1`. */
export function responseHeaders(headers: Received, base: string): Record<string, string> {
  const type = String(headers['content-type'])
  const disposition = String(headers['content-disposition'])
  const [, location] = /^\/api\/v1((?:\/[\w-]+)+)$/.exec(String(headers.location)) ?? []
  return {
    ...only(OF_RESPONSES, headers),
    'content-type': INERT.test(type) ? type : 'application/octet-stream',
    ...(disposition.startsWith('attachment;') && { 'content-disposition': disposition }),
    ...(location !== undefined && { location: base + location }),
    ...(type.startsWith('text/event-stream') && { 'x-accel-buffering': 'no' }),
  }
}

/** A redirect would lead the browser away, and a request to log in would be taken for this site's. */
export const isPassedOn = (status: number): boolean =>
  (status >= 200 && status < 300) ||
  status === 304 ||
  (status >= 400 && status < 600 && ![401, 407, 421].includes(status))
