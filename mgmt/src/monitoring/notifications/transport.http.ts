import { createHmac } from 'node:crypto'
import { type IncomingMessage, STATUS_CODES } from 'node:http'
import { trusting } from '../../core/lib/certificates.ts'
import { readUpTo } from '../../core/lib/read-up-to.ts'
import type { ProxyPort } from '../../core/web/proxy.port.ts'
import type { ChannelConfig } from '../../model/alerts/channel.schema.ts'
import { explainConnection } from '../../system/network/connection-error.ts'
import { hostOf, httpRequest, ProxyError, portOf } from '../../system/network/http-client.ts'
import { ntfyTopic } from './channel.rules.ts'
import {
  discordBody,
  gotifyBody,
  type Message,
  mattermostBody,
  ntfyBody,
  pagerDutyEvents,
  slackBody,
  teamsBody,
  telegramBody,
  templateValues,
  webhookBody,
} from './message.rules.ts'
import { quoteReply, reasonIn } from './reply.rules.ts'
import { BODY_FORMATS, parseHeaders, renderTemplate } from './webhook.rules.ts'

const MAX_REPLY_BYTES = 32_768

export interface SendOptions {
  proxies: ProxyPort
  signal: AbortSignal
}

interface Request {
  url: string
  /** A GET request has none. */
  body?: string
  headers?: Record<string, string>
}

/** As specified by Standard Webhooks, for which receivers have libraries. */
function signatureHeaders(id: string, body: string, secret: string) {
  const key = secret.startsWith('whsec_') ? Buffer.from(secret.slice('whsec_'.length), 'base64') : secret
  const timestamp = String(Math.floor(Date.now() / 1000))
  const signature = createHmac('sha256', key).update(`${id}.${timestamp}.${body}`).digest('base64')
  return { 'webhook-id': id, 'webhook-timestamp': timestamp, 'webhook-signature': `v1,${signature}` }
}

function webhookRequest({ template, headers, secret }: ChannelConfig, url: string, message: Message): Request {
  const custom = parseHeaders(headers)
  if ('problem' in custom) throw new Error(custom.problem)
  const values = templateValues(message)
  const body = template ? renderTemplate(template, name => values[name]) : JSON.stringify(webhookBody(message))
  const { contentType } = BODY_FORMATS[template?.format ?? 'json']
  const signature = secret.trim() === '' ? {} : signatureHeaders(message.id, body, secret.trim())
  return { url, body, headers: { 'content-type': contentType, ...custom.headers, ...signature } }
}

/** Appends `path` to the URL of a server, unless the user has already done so. */
function endpoint(server: string, path: string): string {
  const url = new URL(server)
  const base = url.pathname.replace(/\/+$/, '')
  url.pathname = base.endsWith(path) ? base : `${base}${path}`
  return url.href
}

function requestsFor(config: ChannelConfig, url: string, message: Message): Request[] {
  const secret = config.secret.trim()
  const post = (content: object) => ({ url, body: JSON.stringify(content) })
  switch (config.type) {
    case 'webhook':
      return [webhookRequest(config, url, message)]
    case 'discord':
      return [post(discordBody(message))]
    case 'mattermost':
      return [post(mattermostBody(message))]
    case 'telegram':
      return [{ ...post(telegramBody(message, config.chat)), url: endpoint(url, `/bot${secret}/sendMessage`) }]
    case 'gotify':
      return [{ ...post(gotifyBody(message)), url: endpoint(url, '/message'), headers: { 'x-gotify-key': secret } }]
    case 'slack':
      return [post(slackBody(message))]
    case 'teams':
      return [post(teamsBody(message))]
    case 'pagerduty':
      return pagerDutyEvents(message, secret).map(post)
    case 'ntfy': {
      const headers = { ...(secret && { authorization: `Bearer ${secret}` }) }
      return [{ ...post(ntfyBody(message, url)), url: ntfyTopic(url)?.root ?? url, headers }]
    }
    default:
      return [{ url }]
  }
}

function adviceFor(status: number): string {
  if (status < 400) return ' Redirects are not followed: enter the final URL.'
  return status < 500 && status !== 429 ? ' Check the URL and the credentials.' : ''
}

/** Its errors do not contain the path, which may hold a credential. */
export async function request(what: Request, { ca }: ChannelConfig, options: SendOptions): Promise<IncomingMessage> {
  const { body, headers } = what
  const url = new URL(what.url)
  return await httpRequest(url, {
    headers: { 'user-agent': 'LimiQuantix', ...(body && { 'content-type': 'application/json' }), ...headers },
    body,
    ca: trusting(ca).ca,
    proxy: await options.proxies.proxyFor(url),
    signal: options.signal,
  }).catch(error => {
    throw error instanceof ProxyError ? error : explainConnection(error, { server: hostOf(url), port: portOf(url) })
  })
}

/** The beginning of the body. It is empty if the connection breaks, because the status is still worth reporting. */
export const readReply = (response: IncomingMessage): Promise<string> =>
  readUpTo(response, MAX_REPLY_BYTES).then(String, () => '')

export async function sendOverHttp(config: ChannelConfig & { url: string }, message: Message, options: SendOptions) {
  for (const each of requestsFor(config, config.url, message)) {
    const response = await request(each, config, options)
    const { statusCode: status = 0 } = response
    if (status >= 300) {
      const reason = reasonIn(await readReply(response))
      const refusal = `${new URL(each.url).host} responded with ${status} (${STATUS_CODES[status] ?? 'unknown'})`
      throw new Error(`${refusal}${reason && `: ${quoteReply(reason, config)}`}.${adviceFor(status)}`)
    }
    response.destroy()
  }
}
