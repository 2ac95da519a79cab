import type { ChannelType } from '../../model/alerts/channel.schema.ts'
import { ntfyTopic } from './channel.rules.ts'
import type { TaggedAlert } from './delivery.rules.ts'
import type { Report } from './report.port.ts'
import type { Mail } from './sent-log.schema.ts'
import type { Placeholder } from './webhook.rules.ts'

/** A message in the format of each provider. Text goes only into fields that are not interpreted as markup. Pure. */

export interface Message {
  /** The same for each attempt and from each host, so that a receiver can discard duplicates. */
  id: string
  /** Name of the cluster, or of the standalone host. */
  source: string
  sender: string
  /** Without a trailing slash. */
  uiUrl: string
  isTest: boolean
  /** The most urgent first. */
  alerts: readonly TaggedAlert[]
  /** Instead of alerts. */
  report?: Report
}

/** PagerDuty takes one event per request, and does its own grouping. */
export const alertsPerMessage = (type: ChannelType): number => (type === 'pagerduty' ? 1 : 500)

/** Keeps within 50 blocks for Slack and 28 KB for Teams. */
const SHOWN_IN_CHAT = 10
/** ntfy treats more than 4,096 bytes as an attachment. */
const NTFY_CHARACTERS = 1000
const LABELS = { info: 'Information', warning: 'Warning', critical: 'Critical', resolved: 'Resolved' }

export function truncated(text: string, length: number): string {
  return text.length <= length ? text : `${text.slice(0, length - 1).toWellFormed()}…`
}
export const oneLine = (text: string, length: number) => truncated(text.replace(/[\p{Cc}\s]+/gu, ' ').trim(), length)
const levelOf = (alert: TaggedAlert | undefined) => (alert?.endedAt === null ? alert.severity : 'resolved')
const headline = (alert: TaggedAlert) => oneLine(`${LABELS[levelOf(alert)]}: ${alert.title}`, 200)
const utc = (time: string) => `${time.slice(0, 19).replace('T', ' ')} UTC`
const detail = ({ message, raisedAt, endedAt }: TaggedAlert) =>
  endedAt === null ? oneLine(message, 600) : `Active from ${utc(raisedAt)} to ${utc(endedAt)}.`
const linkOf = ({ uiUrl, alerts, report }: Message) =>
  `${uiUrl}${report?.page ?? (alerts.length === 1 ? alerts[0]?.page : '/alerts')}`
const linesOf = ({ lines }: Report) => lines.map(line => oneLine(line, 600))

function urgencyOf({ alerts, report }: Message) {
  if (report === undefined) return levelOf(alerts[0])
  return report.succeeded ? 'resolved' : 'warning'
}

export function subjectOf({ source, alerts: [first, ...others], report }: Message): string {
  if (report !== undefined) return `[${source}] ${oneLine(report.title, 200)}`
  return `[${source}] ${first ? headline(first) : ''}${others.length > 0 ? ` (and ${others.length} more)` : ''}`
}

/** What follows the subject in a chat. */
function paragraphs({ alerts, report }: Message): string[] {
  if (alerts.length === 1) return alerts.map(detail)
  const all = report ? linesOf(report) : alerts.map(alert => `${headline(alert)}\n${detail(alert)}`)
  const shown = all.slice(0, SHOWN_IN_CHAT)
  return all.length > shown.length ? [...shown, `And ${all.length - shown.length} more.`] : shown
}

const chatText = (message: Message) => paragraphs(message).join('\n\n')

function emailText({ alerts, report, uiUrl, sender }: Message): string {
  const parts = alerts.map(alert => {
    const since = alert.endedAt === null ? [`Active since ${utc(alert.raisedAt)}.`] : []
    return [headline(alert), detail(alert), ...since, `${uiUrl}${alert.page}`].join('\n')
  })
  if (report !== undefined) parts.push(oneLine(report.title, 200), linesOf(report).join('\n'), `${uiUrl}${report.page}`)
  return `${parts.join('\n\n')}\n\n-- \nSent by LimiQuantix on ${sender}\n`
}

export const mailOf = (message: Message, to: string[]): Mail => ({
  id: message.id,
  to,
  subject: subjectOf(message),
  text: emailText(message),
})

function typeOf({ isTest, report }: Message) {
  if (report !== undefined) return 'report'
  return isTest ? 'test' : 'alerts'
}

export const webhookBody = (message: Message) => ({
  type: typeOf(message),
  source: message.source,
  sender: message.sender,
  summary: subjectOf(message),
  alerts: message.alerts.map(({ page, earlier: _, ...alert }) => ({
    ...alert,
    status: alert.endedAt === null ? 'active' : 'resolved',
    url: `${message.uiUrl}${page}`,
  })),
  ...(message.report && {
    report: { succeeded: message.report.succeeded, lines: message.report.lines, url: linkOf(message) },
  }),
})

export const templateValues = (message: Message): Record<Placeholder, string> => ({
  subject: subjectOf(message),
  text: chatText(message),
  severity: urgencyOf(message),
  url: linkOf(message),
  source: message.source,
  sender: message.sender,
  id: message.id,
})

const slackEscaped = (text: string) => text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
const slackText = (text: string) => ({ type: 'plain_text', text, emoji: false })

export const slackBody = (message: Message) => ({
  text: slackEscaped(subjectOf(message)),
  mrkdwn: false,
  blocks: [
    { type: 'header', text: slackText(truncated(subjectOf(message), 150)) },
    ...paragraphs(message).map(text => ({ type: 'section', text: slackText(text) })),
    { type: 'context', elements: [{ type: 'mrkdwn', text: `<${slackEscaped(linkOf(message))}|Open LimiQuantix>` }] },
  ],
})

/** Unlike a TextBlock, a TextRun has no Markdown. */
const teamsText = (text: string, style = {}) => ({
  type: 'RichTextBlock',
  inlines: [{ type: 'TextRun', text, ...style }],
})
const TEAMS_COLOURS = { info: 'default', warning: 'warning', critical: 'attention', resolved: 'good' }

export const teamsBody = (message: Message) => ({
  type: 'message',
  attachments: [
    {
      contentType: 'application/vnd.microsoft.card.adaptive',
      content: {
        type: 'AdaptiveCard',
        version: '1.2',
        body: [
          teamsText(subjectOf(message), { weight: 'bolder', color: TEAMS_COLOURS[urgencyOf(message)] }),
          ...paragraphs(message).flatMap(text => text.split('\n').map(line => teamsText(line))),
        ],
        actions: [{ type: 'Action.OpenUrl', title: 'Open LimiQuantix', url: linkOf(message) }],
      },
    },
  ],
})

/** Events API v2. A test is resolved immediately, so that it leaves no open incident. */
export const pagerDutyEvents = ({ alerts, source, uiUrl, isTest }: Message, key: string): object[] =>
  alerts.flatMap(alert => {
    const resolve = { routing_key: key, dedup_key: alert.id, event_action: 'resolve' }
    if (alert.endedAt !== null) return [resolve]
    const payload = {
      summary: oneLine(`[${source}] ${alert.title}`, 1000),
      source,
      severity: alert.severity,
      timestamp: alert.raisedAt,
      component: alert.resource.name,
      class: alert.kind,
      custom_details: { message: alert.message, tags: alert.tags },
    }
    const client = { client: 'LimiQuantix', client_url: `${uiUrl}${alert.page}` }
    return [{ ...resolve, event_action: 'trigger', payload, ...client }, ...(isTest ? [resolve] : [])]
  })

const NTFY_PRIORITIES = { resolved: 2, info: 3, warning: 4, critical: 5 }

/** As JSON, which keeps text out of headers. */
export const ntfyBody = (message: Message, url: string) => ({
  topic: ntfyTopic(url)?.topic,
  title: subjectOf(message),
  message: truncated(chatText(message), NTFY_CHARACTERS),
  priority: NTFY_PRIORITIES[urgencyOf(message)],
  click: linkOf(message),
})

const GOTIFY_PRIORITIES = { resolved: 2, info: 4, warning: 6, critical: 9 }

export const gotifyBody = (message: Message) => ({
  title: subjectOf(message),
  message: `${chatText(message)}\n\n${linkOf(message)}`,
  priority: GOTIFY_PRIORITIES[urgencyOf(message)],
  extras: { 'client::notification': { click: { url: linkOf(message) } } },
})

/** Telegram takes 4,096 characters, and has no markup without `parse_mode`. */
export const telegramBody = (message: Message, chat: string | undefined) => ({
  chat_id: chat,
  text: `${subjectOf(message)}\n\n${truncated(chatText(message), 3_000)}\n\n${linkOf(message)}`,
  link_preview_options: { is_disabled: true },
})

/** Mattermost finds mentions even behind a backslash, but not across a zero-width space. */
const markdownEscaped = (text: string) =>
  text.replace(/[\\`*_~|#[\]<>&$]|^[-+]/gm, '\\$&').replace(/@|<(?=!)/g, '$&\u200b')

function markdown(message: Message, length: number): string {
  const link = `\n<${linkOf(message)}>`
  const text = `**${markdownEscaped(subjectOf(message))}**\n${markdownEscaped(chatText(message))}`
  return `${truncated(text, length - link.length)}${link}`
}

export const discordBody = (message: Message) => ({
  content: markdown(message, 2_000),
  allowed_mentions: { parse: [] },
})

export const mattermostBody = (message: Message) => ({ text: markdown(message, 4_000) })
