import { once } from 'node:events'
import type { IncomingMessage, ServerResponse } from 'node:http'
import { createServer, request } from 'node:https'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { localCertificate } from '../../../automation/terraform/plugin/certificate.ts'
import type { ApiClient } from '../api.ts'

/** Returns true if it has dealt with the client, which then does not get the host's response. */
type Intercept = (incoming: IncomingMessage, body: Buffer, outgoing: ServerResponse) => boolean

/** Delivers every request to a host. `env` leads clients to the proxy. */
export async function reverseProxy({ url, pinned }: ApiClient, intercept: Intercept) {
  const { certificate, key } = localCertificate()
  const server = createServer({ cert: String(certificate), key }, async (incoming, outgoing) => {
    const { method, headers } = incoming
    const body = await buffer(incoming)
    const onward = request(url, { path: incoming.url, method, headers, agent: pinned.agent }, response => {
      if (intercept(incoming, body, outgoing)) response.resume()
      else response.pipe(outgoing.writeHead(response.statusCode ?? 502, response.headers))
    })
    onward.on('error', () => outgoing.destroy()).end(body)
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  return {
    env: { LQX_URL: `https://127.0.0.1:${port}`, LQX_FINGERPRINT: certificate.fingerprint256 },
    [Symbol.dispose]() {
      server.closeAllConnections()
      server.close()
    },
  }
}
