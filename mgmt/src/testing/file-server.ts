import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'

/** The response of a server on loopback for a path. */
export interface ServedFile {
  content: Buffer
  /** Ends the connection after this number of bytes, once for each entry. */
  breaks?: number[]
  /** Requests are answered when this has resolved. */
  held?: Promise<void>
  /** Does not support `Range`. */
  isSimple?: boolean
  /** Does not report its length. */
  isChunked?: boolean
  etag?: string
}

function send(request: IncomingMessage, response: ServerResponse, file: ServedFile): void {
  const { content, breaks, isSimple, isChunked, etag } = file
  const [, first] = /^bytes=(\d+)-$/.exec(request.headers.range ?? '') ?? []
  const isSame = request.headers['if-range'] === undefined || request.headers['if-range'] === etag
  const from = first === undefined || isSimple || !isSame ? 0 : Number(first)
  if (etag !== undefined) response.setHeader('etag', etag)
  if (!isChunked) response.setHeader('content-length', content.length - from)
  if (from > 0) response.setHeader('content-range', `bytes ${from}-${content.length - 1}/${content.length}`)
  response.statusCode = from > 0 ? 206 : 200
  const stop = breaks?.shift()
  if (stop === undefined) return void response.end(content.subarray(from))
  response.write(content.subarray(from, from + stop), () => response.destroy())
}

/** A web server on loopback; `paths` may be changed while it runs. A text is a URL that it redirects to. */
export async function fileServer(paths: Record<string, ServedFile | string>, tls?: { cert: Buffer; key: Buffer }) {
  const asked: string[] = []
  const respond = (request: IncomingMessage, response: ServerResponse) => {
    const { range, 'if-range': ifRange } = request.headers
    asked.push([request.url, range, ifRange].filter(Boolean).join(' '))
    const found = paths[request.url ?? '']
    if (typeof found === 'object') return void Promise.resolve(found.held).then(() => send(request, response, found))
    if (found !== undefined) response.setHeader('location', found)
    response.writeHead(found === undefined ? 404 : 302).end()
  }
  const server = tls === undefined ? createServer(respond) : createTlsServer(tls, respond)
  await new Promise<void>(resolve => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as AddressInfo
  return {
    url: `${tls === undefined ? 'http' : 'https'}://127.0.0.1:${port}`,
    port,
    asked,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections()
      await new Promise(resolve => server.close(resolve))
    },
  }
}
