import { once } from 'node:events'
import { mkdtempDisposable, readFile } from 'node:fs/promises'
import { createServer, type IncomingHttpHeaders, type RequestListener } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { SMTPServer, type SMTPServerOptions } from 'smtp-server'
import type { webhookBody } from '../monitoring/notifications/message.rules.ts'
import { clusterCertificates } from './cluster-ca.ts'

/** Servers on loopback that receive notifications. Each has an `accepts`, which a test replaces to make it fail. */

export const SMTP_LOGIN = { user: 'mailer', password: 'smtp-secret-7' }
export const SIGNING_SECRET = 'signing-secret-of-a-test'

/** For 127.0.0.1, as PEM. */
export async function receiverCertificate() {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'lqx-receiver-'))
  const { ca, cert, key } = (await clusterCertificates(directory.path, ['receiver']))('receiver')
  return { ca: await readFile(ca, 'utf8'), cert: await readFile(cert, 'utf8'), key: await readFile(key, 'utf8') }
}

export interface Received {
  /** Unix milliseconds. */
  at: number
  method: string
  path: string
  headers: IncomingHttpHeaders
  body: string
}

export async function webReceiver(tls?: { cert: string; key: string }) {
  const received: Received[] = []
  const listener: RequestListener = async (request, response) => {
    const { method = '', url: path = '', headers } = request
    const entry = { at: Date.now(), method, path, headers, body: await text(request).catch(() => '') }
    const isAccepted = receiver.accepts(entry)
    if (isAccepted) received.push(entry)
    response.writeHead(isAccepted ? 200 : 503).end(receiver.reply(entry))
  }
  const server = tls ? createSecureServer(tls, listener) : createServer(listener)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  const requests = (path: string) => received.filter(each => each.path === path)
  const receiver = {
    port,
    url: `${tls ? 'https' : 'http'}://127.0.0.1:${port}`,
    accepts: (_request: Received): boolean => true,
    reply: (_request: Received): string => '',
    /** The accepted ones. */
    requests,
    webhooks: (path: string) =>
      requests(path).map(({ at, body }) => ({ at, ...(JSON.parse(body) as ReturnType<typeof webhookBody>) })),
    async [Symbol.asyncDispose]() {
      server.closeAllConnections()
      await server[Symbol.asyncDispose]()
    },
  }
  return receiver
}

export const OAUTH_CLIENT = { tenantId: 'example.test', clientId: 'alerts', secret: 'client~secret+7' }
export const ACCESS_TOKEN = 'access-token-of-a-test'

/** Stands in for Microsoft Entra ID, and issues `ACCESS_TOKEN` to `OAUTH_CLIENT`. */
export async function tokenServer(tls: { cert: string; key: string }) {
  const server = await webReceiver(tls)
  const { tenantId, clientId, secret } = OAUTH_CLIENT
  const expected = { grant_type: 'client_credentials', client_id: clientId, client_secret: secret }
  server.accepts = ({ path, body }) =>
    path === `/${tenantId}/oauth2/v2.0/token` &&
    Object.entries(expected).every(([name, value]) => new URLSearchParams(body).get(name) === value)
  server.reply = request =>
    JSON.stringify(
      server.accepts(request) ? { access_token: ACCESS_TOKEN } : { error_description: 'AADSTS7000215: Bad secret' },
    )
  return server
}

/** By default it requires STARTTLS and `SMTP_LOGIN`. It has no mailbox `unknown`. */
export async function mailReceiver(options: SMTPServerOptions) {
  const mails: { at: number; to: string[]; isEncrypted: boolean; content: string }[] = []
  const server = new SMTPServer({
    disableReverseLookup: true,
    closeTimeout: 100,
    onAuth({ username: user, password, accessToken }, _session, done) {
      if (user === SMTP_LOGIN.user && (password === SMTP_LOGIN.password || accessToken === ACCESS_TOKEN))
        done(null, { user })
      else done(new Error('Invalid login'))
    },
    onRcptTo: ({ address }, _session, done) => done(address.startsWith('unknown@') ? new Error('No such user') : null),
    async onData(stream, { envelope, secure }, done) {
      // Without the soft line breaks of quoted-printable.
      const content = (await text(stream).catch(() => '')).replaceAll('=\r\n', '')
      if (!receiver.accepts(content)) return done(new Error('Try again later'))
      mails.push({ at: Date.now(), to: envelope.rcptTo.map(({ address }) => address), isEncrypted: secure, content })
      done()
    },
    ...options,
  })
  // A client that distrusts the certificate drops the connection.
  server.on('error', () => {})
  const listening = server.listen(0, '127.0.0.1')
  await once(listening, 'listening')
  const { port } = listening.address() as AddressInfo
  const receiver = {
    port,
    mails,
    accepts: (_content: string): boolean => true,
    /** The `email` of a channel that sends to it. */
    settings: {
      server: `127.0.0.1:${port}`,
      security: 'starttls',
      user: SMTP_LOGIN.user,
      from: 'lqx@example.test',
      to: ['ops@example.test'],
    },
    [Symbol.asyncDispose]: () => new Promise<void>(resolve => server.close(resolve)),
  }
  return receiver
}
