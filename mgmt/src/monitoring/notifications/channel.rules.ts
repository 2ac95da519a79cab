import type { ChannelConfig, ChannelType } from '../../model/alerts/channel.schema.ts'
import { parseHeaders, templateProblem } from './webhook.rules.ts'

const MIN_SIGNING_SECRET = 16

export const DEFAULT_URLS: Partial<Record<ChannelType, string>> = {
  pagerduty: 'https://events.pagerduty.com/v2/enqueue',
  telegram: 'https://api.telegram.org',
}

type Issue = { path: string; message: string }

/** The server and topic in the URL under which users subscribe. */
export function ntfyTopic(url: string): { root: string; topic: string } | undefined {
  const root = new URL(url)
  const [, path, topic] = /^(.*\/)([\w-]{1,64})\/*$/.exec(root.pathname) ?? []
  if (path === undefined || topic === undefined) return undefined
  root.pathname = path
  return { root: root.href, topic }
}

export const serverOf = ({ email, url }: Pick<ChannelConfig, 'email' | 'url'>): string =>
  url === null ? (email?.server ?? '') : new URL(url).host

function emailIssue({ email, url, secret }: ChannelConfig): Issue | undefined {
  if (email === null) return { path: 'email', message: 'Specify the SMTP server, the sender and the recipients.' }
  if (url !== null) return { path: 'url', message: 'An email channel has no URL.' }
  if (!email.user && !email.oauth)
    return secret === '' ? undefined : { path: 'email.user', message: 'Enter the user name.' }
  if (email.security === 'none')
    return { path: 'email.security', message: 'A password is only sent encrypted. Choose STARTTLS or TLS.' }
  return secret === ''
    ? { path: 'secret', message: `Enter the ${email.oauth ? 'client secret' : 'password'}.` }
    : undefined
}

function webhookIssue({ template, headers }: ChannelConfig, secret: string): Issue | undefined {
  const parsed = parseHeaders(headers)
  if ('problem' in parsed) return { path: 'headers', message: parsed.problem }
  const problem = template && templateProblem(template)
  if (problem) return { path: 'template.body', message: problem }
  // A receiver that dictates the request has its own way to authenticate it.
  const isUnsigned = secret === '' && (template || headers)
  if (isUnsigned || secret.length >= MIN_SIGNING_SECRET) return undefined
  return { path: 'secret', message: `Enter a signing secret of at least ${MIN_SIGNING_SECRET} characters.` }
}

function providerIssue({ type, chat }: ChannelConfig, url: string, secret: string): Issue | undefined {
  if (type === 'pagerduty' && secret === '') return { path: 'secret', message: 'Enter the integration key.' }
  if (type === 'gotify' && secret === '') return { path: 'secret', message: 'Enter the application token.' }
  if (type === 'telegram' && !/^\d+:[\w-]+$/.test(secret))
    return { path: 'secret', message: 'Enter the bot token from BotFather, such as 123456:ABC-DEF.' }
  if (type === 'telegram' && !chat) return { path: 'chat', message: 'Enter the chat ID.' }
  if (type === 'ntfy' && ntfyTopic(url) === undefined)
    return { path: 'url', message: 'Enter the URL with its topic, such as https://ntfy.example.org/alerts.' }
  return undefined
}

const FIELDS_OF_ONE_TYPE = [
  ['email', 'email'],
  ['template', 'webhook'],
  ['headers', 'webhook'],
  ['chat', 'telegram'],
] as const

/** What a channel of its type lacks, or must not have. */
export function channelIssue(config: ChannelConfig): Issue | undefined {
  const { type, url } = config
  const [path, owner] = FIELDS_OF_ONE_TYPE.find(([field, owner]) => config[field] && type !== owner) ?? []
  if (path !== undefined) return { path, message: `Only a channel of the type ${owner} has this setting.` }
  if (type === 'email') return emailIssue(config)
  const secret = config.secret.trim()
  if (url === null) return { path: 'url', message: 'Enter the URL.' }
  if (/[^\x20-\x7e]/.test(secret)) return { path: 'secret', message: 'Use only ASCII characters, on one line.' }
  return type === 'webhook' ? webhookIssue(config, secret) : providerIssue(config, url, secret)
}

type Destination = Pick<ChannelConfig, 'email' | 'url'>

function serversOf({ url, email }: Destination): string {
  if (url !== null) return new URL(url).origin
  return email?.oauth ? `${email.server} ${email.oauth.authority} ${email.oauth.scope}` : `${email?.server}`
}

/** Whether stored secrets would reach another server, from which whoever made the change could read them. */
export const divertsSecrets = (before: Destination, next: Destination): boolean => serversOf(before) !== serversOf(next)
