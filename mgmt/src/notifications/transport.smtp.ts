import { once } from 'node:events'
import { connect, isIPv6, type Socket } from 'node:net'
import { trusting } from '../core/lib/certificates.ts'
import { parseEndpoint } from '../core/lib/endpoint.ts'
import type { ProxyPort } from '../core/web/proxy.port.ts'
import { explainConnection } from '../system/network/connection-error.ts'
import { tunnel } from '../system/network/http-get.ts'
import type { ChannelConfig, EmailSettings } from './channel.schema.ts'
import { emailText, type Message, subjectOf } from './message.rules.ts'

const PORTS = { starttls: 587, tls: 465, none: 25 }

type Options = { proxies: ProxyPort; signal: AbortSignal }

async function open(host: string, port: number, { proxies, signal }: Options): Promise<Socket> {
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

function explained({ code, message }: Error & { code?: string | undefined }, host: string): Error {
  if (code === 'EAUTH') return new Error(`${host} rejects the user name or password.`)
  if (/wrong version number|STARTTLS/i.test(message))
    return new Error(`${host} does not offer this type of encryption. Check the port and the encryption.`)
  const reason = message.split(/[;\n]/, 1)[0]?.slice(0, 300)
  if (/certificate/i.test(message))
    return new Error(`The certificate of ${host} is not trusted (${reason}). Check the CA certificate.`)
  return new Error(`${host} did not accept the message: ${reason}`)
}

export async function sendOverSmtp(
  { email, secret, ca }: ChannelConfig & { email: EmailSettings },
  message: Message,
  options: Options,
): Promise<void> {
  // Loaded on first use: most hosts never send an email.
  const { default: SmtpConnection } = await import('nodemailer/lib/smtp-connection')
  const { default: MailComposer } = await import('nodemailer/lib/mail-composer')
  const { security, user, from, to } = email
  const endpoint = parseEndpoint(email.server)
  if ('problem' in endpoint) throw new Error(endpoint.problem)
  const { host, port = PORTS[security] } = endpoint
  const mail = new MailComposer({
    from: { name: 'LimiQuantix', address: from },
    to,
    subject: subjectOf(message),
    text: emailText(message),
    messageId: `<${message.id}@${from.split('@')[1]}>`,
    headers: { 'Auto-Submitted': 'auto-generated' },
  })
  const content = await mail.compile().build()
  const socket = await open(host, port, options)
  const smtp = new SmtpConnection({
    connection: socket,
    host,
    port,
    secure: security === 'tls',
    requireTLS: security === 'starttls',
    ignoreTLS: security === 'none',
    tls: trusting(ca),
  })
  const { promise, resolve, reject } = Promise.withResolvers<string[]>()
  const fail = (error: Error) => reject(explained(error, host))
  const send = () => smtp.send({ from, to }, content, (error, info) => (error ? fail(error) : resolve(info.rejected)))
  const logIn = () => smtp.login({ user, pass: secret }, error => (error ? fail(error) : send()))
  // The deadline also ends a connection whose server does not respond to QUIT.
  options.signal.addEventListener('abort', () => socket.destroy(), { once: true })
  smtp.on('error', fail).once('end', () => reject(new Error(`${host} closed the connection.`)))
  smtp.connect(error => (error ? fail(error) : user ? logIn() : send()))
  const rejected = await promise.catch(error => {
    smtp.close()
    throw error
  })
  smtp.quit()
  // Retrying a real message would repeat it for the other recipients.
  if (message.isTest && rejected.length > 0)
    throw new Error(`${host} does not accept email for ${rejected.join(', ')}.`)
}
