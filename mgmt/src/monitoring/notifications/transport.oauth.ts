import { z } from 'zod'
import { type ChannelConfig, type EmailOAuth, MICROSOFT_365 } from '../../model/alerts/channel.schema.ts'
import { quoteReply, reasonIn } from './reply.rules.ts'
import { readReply, request, type SendOptions } from './transport.http.ts'

const TokenResponse = z.object({ access_token: z.string(), error_description: z.string() }).partial()

function parsed(body: string): z.infer<typeof TokenResponse> {
  try {
    return TokenResponse.parse(JSON.parse(body))
  } catch {
    return {}
  }
}

/** Gets a token from Microsoft Entra ID with the client credentials grant. Emails are too rare to keep it. */
export async function accessToken(config: ChannelConfig, oauth: EmailOAuth, options: SendOptions): Promise<string> {
  const { tenantId, clientId, authority = MICROSOFT_365.authority, scope = MICROSOFT_365.scope } = oauth
  const url = new URL(`/${tenantId}/oauth2/v2.0/token`, authority)
  const form = { grant_type: 'client_credentials', client_id: clientId, client_secret: config.secret.trim(), scope }
  const headers = { 'content-type': 'application/x-www-form-urlencoded' }
  const response = await request({ url: url.href, headers, body: String(new URLSearchParams(form)) }, config, options)
  const body = await readReply(response)
  const { access_token: token, error_description: reason } = parsed(body)
  if (token) return token
  // A successful response that cannot be read may still contain a token.
  const reply = reason ?? (response.statusCode === 200 ? '' : reasonIn(body))
  throw new Error(
    `${url.host} issued no access token (${response.statusCode})${reply && `: ${quoteReply(reply, config)}`}.`,
  )
}
