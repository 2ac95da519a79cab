import type { NotificationChannel } from '../../../api/types.ts'

type Config = NotificationChannel['config']
type Labelled = { label: string; hint: string }

export const CHANNEL_TYPES: Record<Config['type'], { label: string; url?: Labelled; secret?: Labelled }> = {
  email: { label: 'Email' },
  slack: { label: 'Slack', url: { label: 'Webhook URL', hint: 'The incoming webhook of a Slack app.' } },
  teams: {
    label: 'Microsoft Teams',
    url: { label: 'Webhook URL', hint: 'The URL of a Teams workflow that posts webhook requests to a channel.' },
  },
  pagerduty: {
    label: 'PagerDuty',
    url: { label: 'Integration URL', hint: 'Shown with the key, for example https://events.pagerduty.com/v2/enqueue' },
    secret: { label: 'Integration key', hint: 'From an Events API v2 integration of your service.' },
  },
  ntfy: {
    label: 'ntfy',
    url: { label: 'Topic URL', hint: 'For example https://ntfy.example.org/alerts' },
    secret: { label: 'Access token', hint: 'Only for a protected topic.' },
  },
  webhook: {
    label: 'Webhook',
    url: { label: 'Webhook URL', hint: 'Receives a POST request with JSON.' },
    secret: { label: 'Signing secret', hint: 'At least 16 characters. The receiver uses it to verify requests.' },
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
  const { email, ca, uiUrl, intervalSeconds, ...config } = channel?.config ?? NEW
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
  }
}
export type Draft = ReturnType<typeof draftOf>

/** Addresses may be separated by commas, semicolons or spaces, and pasted with their display names. */
function recipients(text: string): string[] {
  const parts = text.replaceAll(/"[^"]*"/g, '').split(/[,;]/)
  return parts.flatMap(part => (part.includes('<') ? [part] : part.split(/\s+/))).filter(part => part !== '')
}

/** Without the type, which cannot change, and without the secrets that are to be kept. */
export function bodyOf({ type, url, secret, server, security, user, from, to, ...draft }: Draft) {
  return {
    ...draft,
    ca: draft.ca.trim() || null,
    uiUrl: draft.uiUrl.trim() || null,
    intervalSeconds: Number(draft.intervalSeconds),
    email: type === 'email' ? { server, security, user, from, to: recipients(to) } : null,
    ...(url.trim() !== '' && { url }),
    ...((secret !== '' || (type === 'email' && user.trim() === '')) && { secret }),
  }
}
