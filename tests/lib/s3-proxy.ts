import { once } from 'node:events'
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import { type AddressInfo, connect } from 'node:net'
import { pipeline } from 'node:stream'
import { createServer as createTlsListener } from 'node:tls'
import { testCa } from '../../mgmt/src/testing/authority.ts'

/** No resolver knows it, so only the proxy leads there. restic would bypass a proxy for a loopback address. */
export const HIDDEN_S3 = 's3.invalid'

/** TLS on loopback in front of the S3 server at `port`, with a private CA's certificate for `address`. */
export async function startS3Tls(port: number, address: string) {
  const { root, issuing, server } = await testCa(address)
  const listener = createTlsListener({ key: server.key, cert: server.certificate + issuing.certificate }, socket =>
    pipeline(socket, connect(port, '127.0.0.1'), socket, () => {}),
  )
  await once(listener.listen(0, '127.0.0.1'), 'listening')
  const endpoint = `https://${address}:${(listener.address() as AddressInfo).port}`
  return { location: { endpoint, caCertificate: root.certificate }, stop: () => listener.close() }
}

/** An HTTP proxy on loopback that takes every request, plain or by TLS, to the S3 server at `port`. */
export async function startS3Proxy(port: number, credentials: string) {
  const ca = await testCa(HIDDEN_S3)
  const seen = new Set<string>()
  const forward = (protocol: string) => (from: IncomingMessage, to: ServerResponse) => {
    const { method, url = '', headers } = from
    seen.add(`${protocol} by ${headers['user-agent'] === undefined ? 'the host' : 'restic'}`)
    const path = url.replace(/^http:\/\/[^/]+/, '')
    const onward = request({ host: '127.0.0.1', port, method, path, headers }, response =>
      pipeline(response, to.writeHead(response.statusCode ?? 502, response.headers), () => {}),
    )
    pipeline(from, onward, error => error && to.destroy())
  }
  const isAllowed = ({ headers }: IncomingMessage) =>
    headers['proxy-authorization'] === `Basic ${Buffer.from(credentials).toString('base64')}`

  const tls = createTlsServer(
    { key: ca.server.key, cert: ca.server.certificate + ca.issuing.certificate },
    forward('https'),
  )
  const proxy = createServer((from, to) => (isAllowed(from) ? forward('http')(from, to) : to.writeHead(407).end()))
  proxy.on('connect', (from, socket) => {
    socket.on('error', () => {})
    if (!isAllowed(from)) return void socket.end('HTTP/1.1 407 Proxy Authentication Required\r\n\r\n')
    socket.write('HTTP/1.1 200 OK\r\n\r\n')
    tls.emit('connection', socket)
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  return {
    port: (proxy.address() as AddressInfo).port,
    ca: ca.root.certificate,
    /** Such as `https by restic`. */
    seen,
    [Symbol.dispose]: () => proxy.close().closeAllConnections(),
  }
}
