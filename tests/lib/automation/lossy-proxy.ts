import { hash } from 'node:crypto'
import { once } from 'node:events'
import { createServer, request } from 'node:https'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { localCertificate } from '../../../automation/terraform/plugin/certificate.ts'
import type { ApiClient } from '../api.ts'

/** A reverse proxy that delivers every request, but loses the first response to each one that changes something. */
export async function lossyProxy({ url, pinned }: ApiClient) {
  const { certificate, key } = localCertificate()
  const lost = new Set<string>()
  const server = createServer({ cert: String(certificate), key }, async (incoming, outgoing) => {
    const { method, headers } = incoming
    const body = await buffer(incoming)
    const identity = `${method} ${incoming.url} ${hash('sha256', body)}`
    const onward = request(url, { path: incoming.url, method, headers, agent: pinned.agent }, response => {
      if (method === 'GET' || lost.has(identity))
        return void response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers))
      lost.add(identity)
      response.resume()
      outgoing.destroy()
    })
    onward.on('error', () => outgoing.destroy()).end(body)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  return {
    env: { LQX_URL: `https://127.0.0.1:${port}`, LQX_FINGERPRINT: certificate.fingerprint256 },
    lost,
    [Symbol.dispose]() {
      server.closeAllConnections()
      server.close()
    },
  }
}
