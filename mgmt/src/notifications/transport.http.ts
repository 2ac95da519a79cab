import { createHmac } from 'node:crypto'
import { STATUS_CODES } from 'node:http'
import { trusting } from '../core/lib/certificates.ts'
import type { ProxyPort } from '../core/web/proxy.port.ts'
import { explainConnection } from '../system/network/connection-error.ts'
import { hostOf, httpRequest, ProxyError, portOf } from '../system/network/http-get.ts'
import { ntfyTopic } from './channel.rules.ts'
import type { ChannelConfig } from './channel.schema.ts'
import { type Message, ntfyBody, pagerDutyEvents, slackBody, teamsBody, webhookBody } from './message.rules.ts'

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

function requestsFor(config: ChannelConfig, url: string, message: Message): Request[] {
  const secret = config.secret.trim()
  const post = (content: object) => ({ url, body: JSON.stringify(content) })
  switch (config.type) {
    case 'webhook': {
      const request = post(webhookBody(message))
      return [{ ...request, headers: signatureHeaders(message.id, request.body, secret) }]
    }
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

/** Errors contain neither the path nor the response, both of which may hold a credential. */
export async function sendOverHttp(
  config: ChannelConfig & { url: string },
  message: Message,
  { proxies, signal }: { proxies: ProxyPort; signal: AbortSignal },
): Promise<void> {
  for (const { body, headers, ...request } of requestsFor(config, config.url, message)) {
    const url = new URL(request.url)
    const response = await httpRequest(url, {
      headers: { 'user-agent': 'LimiQuantix', ...(body && { 'content-type': 'application/json' }), ...headers },
      body,
      ca: trusting(config.ca).ca,
      proxy: await proxies.proxyFor(url),
      signal,
    }).catch(error => {
      throw error instanceof ProxyError ? error : explainConnection(error, { server: hostOf(url), port: portOf(url) })
    })
    response.destroy()
    const { statusCode: status = 0 } = response
    if (status >= 300)
      throw new Error(
        `${url.host} responded with ${status} (${STATUS_CODES[status] ?? 'unknown'}).${adviceFor(status)}`,
      )
  }
}
