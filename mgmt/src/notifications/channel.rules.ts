import type { ChannelConfig } from './channel.schema.ts'

const MIN_SIGNING_SECRET = 16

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
  if (!email.user) return secret === '' ? undefined : { path: 'email.user', message: 'Enter the user name.' }
  if (email.security === 'none')
    return { path: 'email.security', message: 'A password is only sent encrypted. Choose STARTTLS or TLS.' }
  return secret === '' ? { path: 'secret', message: 'Enter the password.' } : undefined
}

/** What a channel of its type lacks, or must not have. */
export function channelIssue(config: ChannelConfig): Issue | undefined {
  const { type, url, email } = config
  if (type === 'email') return emailIssue(config)
  const secret = config.secret.trim()
  if (url === null) return { path: 'url', message: 'Enter the URL.' }
  if (email !== null) return { path: 'email', message: 'Only an email channel has these settings.' }
  if (/[^\x20-\x7e]/.test(secret)) return { path: 'secret', message: 'Use only ASCII characters, on one line.' }
  if (type === 'webhook' && secret.length < MIN_SIGNING_SECRET)
    return { path: 'secret', message: `Enter a signing secret of at least ${MIN_SIGNING_SECRET} characters.` }
  if (type === 'pagerduty' && secret === '') return { path: 'secret', message: 'Enter the integration key.' }
  if (type === 'ntfy' && ntfyTopic(url) === undefined)
    return { path: 'url', message: 'Enter the URL with its topic, such as https://ntfy.example.org/alerts.' }
  return undefined
}

/** Whether a stored secret would reach another server, from which whoever made the change could read it. */
export function divertsSecret(before: ChannelConfig, next: Pick<ChannelConfig, 'email' | 'url'>): boolean {
  const recipient = ({ url, email }: typeof next) => (url === null ? email?.server : new URL(url).origin)
  return before.secret !== '' && recipient(before) !== recipient(next)
}
