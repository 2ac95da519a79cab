import type { NotificationChannel } from '../../../../../mgmt/api-types.ts'

type Config = NotificationChannel['config']
type Labelled = { label: string; hint: string }

export const CHANNEL_TYPES: Record<Config['type'], { label: string; url?: Labelled; secret?: Labelled }> = {
  email: { label: 'Email' },
  slack: { label: 'Slack', url: { label: 'Webhook URL', hint: 'The incoming webhook of a Slack app.' } },
  teams: {
    label: 'Microsoft Teams',
    url: { label: 'Webhook URL', hint: 'The URL of a Teams workflow that posts webhook requests to a channel.' },
  },
  discord: { label: 'Discord', url: { label: 'Webhook URL', hint: 'From the integrations of a Discord channel.' } },
  mattermost: { label: 'Mattermost', url: { label: 'Webhook URL', hint: 'The URL of an incoming webhook.' } },
  telegram: {
    label: 'Telegram',
    url: { label: 'Bot API server', hint: 'Optional. Only if you run your own.' },
    secret: { label: 'Bot token', hint: 'From BotFather.' },
  },
  gotify: {
    label: 'Gotify',
    url: { label: 'Server URL', hint: 'For example https://gotify.example.org' },
    secret: { label: 'Application token', hint: 'From the Apps page of Gotify.' },
  },
  pagerduty: {
    label: 'PagerDuty',
    url: {
      label: 'Integration URL',
      hint: 'Optional. For the EU region, enter https://events.eu.pagerduty.com/v2/enqueue',
    },
    secret: { label: 'Integration key', hint: 'From an Events API v2 integration of your service.' },
  },
  ntfy: {
    label: 'ntfy',
    url: { label: 'Topic URL', hint: 'For example https://ntfy.example.org/alerts' },
    secret: { label: 'Access token', hint: 'Only for a protected topic.' },
  },
  webhook: {
    label: 'Webhook',
    url: { label: 'Webhook URL', hint: 'Receives a POST request.' },
    secret: {
      label: 'Signing secret',
      hint: 'At least 16 characters, to verify requests. Optional with a custom body or headers.',
    },
  },
  heartbeat: {
    label: 'Heartbeat',
    url: { label: 'Ping URL', hint: 'An external monitor that alerts you when the requests stop.' },
  },
}

export const MIN_SEVERITIES = { info: 'All alerts', warning: 'Warning and critical', critical: 'Critical only' }
export const UNCHANGED = 'Leave empty to keep the current value.'

const NEW: Config = {
  type: 'email',
  enabled: true,
  minSeverity: 'warning',
  tags: [],
  sendResolved: true,
  email: null,
  intervalSeconds: 60,
  useProxy: true,
  ca: null,
  uiUrl: null,
}

export function draftOf(channel: NotificationChannel | undefined) {
  const { email, ca, uiUrl, intervalSeconds, template, chat = '', ...config } = channel?.config ?? NEW
  return {
    ...config,
    name: channel?.name ?? '',
    url: '',
    secret: '',
    ca: ca ?? '',
    uiUrl: uiUrl ?? '',
    intervalSeconds: String(intervalSeconds),
    server: email?.server ?? '',
    security: email?.security ?? 'starttls',
    user: email?.user ?? '',
    from: email?.from ?? '',
    to: email?.to.join(', ') ?? '',
    heloName: email?.heloName ?? '',
    usesOAuth: email?.oauth !== undefined,
    tenantId: email?.oauth?.tenantId ?? '',
    clientId: email?.oauth?.clientId ?? '',
    chat,
    format: template?.format ?? ('standard' as const),
    body: template?.body ?? '',
    hasHeaders: channel?.state.hasHeaders ?? false,
    headers: '',
  }
}
export type Draft = ReturnType<typeof draftOf>

export interface FieldsProps {
  draft: Draft
  channel: NotificationChannel | undefined
  errors: Record<string, string>
  change: (part: Partial<Draft>) => void
}

/** Addresses may be separated by commas, semicolons or spaces, and pasted with their display names. */
function recipients(text: string): string[] {
  const parts = text.replaceAll(/"[^"]*"/g, '').split(/[,;]/)
  return parts.flatMap(part => (part.includes('<') ? [part] : part.split(/\s+/))).filter(part => part !== '')
}

function emailOf(draft: Draft, before: Config['email'] | undefined) {
  const { server, security, user, from, heloName, tenantId, clientId } = draft
  return {
    server,
    security,
    user,
    from,
    to: recipients(draft.to),
    ...(heloName.trim() !== '' && { heloName }),
    ...(draft.usesOAuth && { oauth: { ...before?.oauth, tenantId, clientId } }),
  }
}

/** Leaves out what was never set. */
function webhookOf({ format, body, hasHeaders, headers }: Draft, channel: NotificationChannel | undefined) {
  const template = format === 'standard' ? null : { format, body }
  const changesHeaders = hasHeaders ? headers.trim() !== '' : channel?.state.hasHeaders
  return {
    ...((template ?? channel?.config.template) && { template }),
    ...(changesHeaders && { headers: hasHeaders ? headers : '' }),
  }
}

/** Without the type, which cannot change, and without the secrets that are to be kept. */
export function bodyOf(draft: Draft, channel: NotificationChannel | undefined) {
  const { type, url, secret, chat, name, enabled, minSeverity, tags, sendResolved, useProxy } = draft
  const isAnonymous = type === 'email' && !draft.usesOAuth && draft.user.trim() === ''
  return {
    name,
    enabled,
    minSeverity,
    tags,
    ...(draft.tagProjects && { tagProjects: draft.tagProjects }),
    sendResolved,
    useProxy,
    ca: draft.ca.trim() || null,
    uiUrl: draft.uiUrl.trim() || null,
    intervalSeconds: Number(draft.intervalSeconds),
    email: type === 'email' ? emailOf(draft, channel?.config.email) : null,
    ...(type === 'webhook' && webhookOf(draft, channel)),
    ...(type === 'telegram' && { chat }),
    ...(url.trim() !== '' && { url }),
    ...((secret !== '' || isAnonymous) && { secret }),
  }
}
