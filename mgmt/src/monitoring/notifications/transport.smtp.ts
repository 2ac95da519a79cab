import { once } from 'node:events'
import { connect, isIPv6, type Socket } from 'node:net'
import { hostname } from 'node:os'
import type { SMTPError } from 'nodemailer/lib/smtp-connection'
import { trusting } from '../../core/lib/certificates.ts'
import { parseEndpoint } from '../../core/lib/endpoint.ts'
import type { ChannelConfig, EmailSettings } from '../../model/alerts/channel.schema.ts'
import { explainConnection } from '../../system/network/connection-error.ts'
import { tunnel } from '../../system/network/http-client.ts'
import { quoteReply } from './reply.rules.ts'
import type { Mail } from './sent-log.schema.ts'
import type { SendOptions } from './transport.http.ts'
import { accessToken } from './transport.oauth.ts'
import type { Outcome } from './undelivered.rules.ts'

const PORTS = { starttls: 587, tls: 465, none: 25 }

type EmailChannel = ChannelConfig & { email: EmailSettings }

async function open(host: string, port: number, { proxies, signal }: SendOptions): Promise<Socket> {
  const url = new URL(`smtp://${isIPv6(host) ? `[${host}]` : host.toLowerCase()}:${port}`)
  const proxy = await proxies.proxyFor(url)
  if (proxy !== undefined) return await tunnel(url, proxy, signal)
  const socket = connect({ host, port })
  try {
    await once(socket, 'connect', { signal })
    return socket
  } catch (error) {
    socket.destroy()
    throw explainConnection(error, { server: host, port })
  }
}

/** RFC 5321 asks for a fully qualified name, or else for the address of the connection. */
function ownName({ localAddress = '' }: Socket): string {
  if (hostname().includes('.')) return hostname()
  return isIPv6(localAddress) ? `[IPv6:${localAddress}]` : `[${localAddress}]`
}

async function loginOf(config: EmailChannel, options: SendOptions) {
  const { user, from, oauth } = config.email
  if (oauth === undefined) return user ? { user, pass: config.secret } : undefined
  const { default: XOAuth2 } = await import('nodemailer/lib/xoauth2')
  const token = await accessToken(config, oauth, options)
  // Nodemailer's own request for a token would use neither the proxy nor the CA of the channel.
  return { oauth2: new XOAuth2({ user: user || from, provisionCallback: (_user, _renew, done) => done(null, token) }) }
}

function explained({ code, command, message, response }: SMTPError, host: string, config: ChannelConfig): Error {
  const reply = quoteReply(response || message, config)
  const checkEncryption = 'Check the port and the encryption.'
  if (code === 'EAUTH') return new Error(`${host} refused the login: ${reply}.`)
  if (response && command === 'STARTTLS') return new Error(`${host} refused STARTTLS: ${reply}. ${checkEncryption}`)
  if (response) return new Error(`${host} did not accept the message: ${reply}.`)
  if (/wrong version number/i.test(message)) return new Error(`${host} does not offer TLS here. ${checkEncryption}`)
  // After the semicolon, Node suggests one of its command-line options.
  if (/certificate/i.test(message))
    return new Error(`The certificate of ${host} is not trusted (${message.split(';')[0]}). Check the CA certificate.`)
  return new Error(`The connection to ${host} failed: ${reply}.`)
}

function outcomeOf(
  refusals: readonly SMTPError[],
  to: readonly string[],
  host: string,
  config: ChannelConfig,
): Outcome {
  const isTemporary = ({ responseCode = 0 }: SMTPError) => responseCode < 500
  const recipientsOf = (some: readonly SMTPError[]) => some.flatMap(({ recipient }) => recipient ?? [])
  const describe = (some: readonly SMTPError[]) =>
    [...Map.groupBy(some, ({ response, message }) => quoteReply(response ?? message, config))]
      .map(([reply, group]) => `${host} does not accept email for ${recipientsOf(group).join(', ')}: ${reply}.`)
      .join(' ')
  return {
    error: describe(refusals) || null,
    rejection: describe(refusals.filter(each => !isTemporary(each))),
    deferred: recipientsOf(refusals.filter(isTemporary)),
    isSent: refusals.length < to.length,
  }
}

export async function sendOverSmtp(
  config: EmailChannel,
  { id, to, subject, text }: Mail,
  options: SendOptions,
): Promise<Outcome> {
  const { email, ca } = config
  // Loaded on first use: most hosts never send an email.
  const { default: SmtpConnection } = await import('nodemailer/lib/smtp-connection')
  const { default: MailComposer } = await import('nodemailer/lib/mail-composer')
  const { security, from } = email
  const endpoint = parseEndpoint(email.server)
  if ('problem' in endpoint) throw new Error(endpoint.problem)
  const { host, port = PORTS[security] } = endpoint
  const mail = new MailComposer({
    from: { name: 'LimiQuantix', address: from },
    to: email.to,
    subject,
    text,
    messageId: `<${id}@${from.split('@')[1]}>`,
    headers: { 'Auto-Submitted': 'auto-generated' },
  })
  const content = await mail.compile().build()
  const login = await loginOf(config, options)
  const socket = await open(host, port, options)
  const smtp = new SmtpConnection({
    connection: socket,
    name: email.heloName ?? ownName(socket),
    host,
    port,
    secure: security === 'tls',
    requireTLS: security === 'starttls',
    ignoreTLS: security === 'none',
    tls: trusting(ca),
  })
  const { promise, resolve, reject } = Promise.withResolvers<SMTPError[]>()
  // Nodemailer reports it as an error when the server refuses every recipient.
  const fail = (error: SMTPError) =>
    error.rejectedErrors?.length === to.length ? resolve(error.rejectedErrors) : reject(explained(error, host, config))
  const send = () =>
    smtp.send({ from, to }, content, (error, info) => (error ? fail(error) : resolve(info.rejectedErrors ?? [])))
  const begin = () => (login ? smtp.login(login, error => (error ? fail(error) : send())) : send())
  // The deadline also ends a connection whose server does not respond to QUIT.
  options.signal.addEventListener('abort', () => socket.destroy(), { once: true })
  smtp.on('error', fail).once('end', () => reject(new Error(`${host} closed the connection.`)))
  smtp.connect(error => (error ? fail(error) : begin()))
  const refusals = await promise.catch(error => {
    smtp.close()
    throw error
  })
  smtp.quit()
  return outcomeOf(refusals, to, host, config)
}
