import { z } from 'zod'
import { Id, RuleName, Timestamp } from '../../core/api/common.schema.ts'
import { parseEndpoint } from '../../core/lib/endpoint.ts'
import { tagProjects } from '../projects/tag-projects.schema.ts'
import { TagsInput } from '../vms/vm.schema.ts'
import { Severity } from './alert.schema.ts'

export const ChannelType = z.enum([
  'email',
  'webhook',
  'slack',
  'teams',
  'pagerduty',
  'ntfy',
  'heartbeat',
  'discord',
  'telegram',
  'gotify',
  'mattermost',
])
export type ChannelType = z.infer<typeof ChannelType>

const webUrl = () =>
  z
    .string()
    .trim()
    .max(2000)
    .refine(text => /^https?:\/\/\S+$/i.test(text) && URL.canParse(text), 'enter an https:// or http:// URL')

const asciiDomain = (domain: string) =>
  /\P{ASCII}/u.test(domain) ? (URL.parse(`http://${domain}`)?.hostname ?? domain) : domain

/** Also `root@localhost`, which a local relay accepts. */
const mailAddress = () =>
  z
    .string()
    .trim()
    .max(254)
    .overwrite(text => /^[^<>\r\n]*<([^<>]+)>$/.exec(text)?.[1] ?? text)
    .overwrite(text => text.replace(/(?<=@)[\p{L}\p{M}\d.-]+$/u, asciiDomain))
    .regex(/^[\w.!#$%&'*+/=?^`{|}~-]+@[A-Za-z0-9.-]+$/, 'enter an email address such as ops@example.org')

export const MICROSOFT_365 = {
  authority: 'https://login.microsoftonline.com',
  scope: 'https://outlook.office365.com/.default',
}

const dnsName = (advice: string) =>
  z
    .string()
    .trim()
    .max(253)
    .regex(/^[A-Za-z0-9][A-Za-z0-9.-]*$/, advice)

export const EmailOAuth = z.strictObject({
  tenantId: dnsName('enter the directory (tenant) ID'),
  clientId: z.string().trim().min(1, 'enter the application (client) ID').max(200),
  authority: webUrl()
    .refine(text => /^https:/i.test(text), 'enter an https:// URL')
    .optional()
    .meta({ description: `the login server of a national cloud; ${MICROSOFT_365.authority} by default` }),
  scope: z
    .string()
    .trim()
    .min(1)
    .max(300)
    .optional()
    .meta({ description: `${MICROSOFT_365.scope} by default` }),
})
export type EmailOAuth = z.infer<typeof EmailOAuth>

export const EmailSettings = z.strictObject({
  server: z
    .string()
    .trim()
    .max(300)
    .refine(text => !('problem' in parseEndpoint(text)), 'enter a host name or an IP address, optionally with a port')
    .meta({ description: 'the default port is 587 for `starttls`, 465 for `tls` and 25 for `none`' }),
  security: z.enum(['starttls', 'tls', 'none']),
  user: z.string().trim().max(254).optional(),
  from: mailAddress(),
  to: z.array(mailAddress()).min(1, 'enter at least one recipient').max(20),
  heloName: dnsName('enter a host name such as lqx.example.org')
    .optional()
    .meta({ description: 'the name in the EHLO greeting; by default the full name or the address of the host' }),
  oauth: EmailOAuth.optional().meta({ description: 'logs in to Microsoft 365; `secret` is the client secret' }),
})
export type EmailSettings = z.infer<typeof EmailSettings>

export const WebhookTemplate = z.strictObject({
  format: z.enum(['json', 'form', 'xml', 'text']).meta({ description: 'decides the content type and the escaping' }),
  body: z.string().trim().min(1, 'enter the body').max(10_000).meta({
    description: 'with placeholders in double braces: subject, text, severity, url, source, sender and id',
  }),
})
export type WebhookTemplate = z.infer<typeof WebhookTemplate>

const fields = {
  enabled: z.boolean(),
  minSeverity: Severity,
  tags: TagsInput.meta({ description: 'only alerts of VMs with any of these tags; empty for all alerts' }),
  tagProjects,
  sendResolved: z.boolean(),
  email: EmailSettings.nullable(),
  intervalSeconds: z.number().int().min(10).max(86_400).meta({ description: 'of a heartbeat' }),
  useProxy: z.boolean().meta({ description: 'connect through the HTTP proxy, if one is configured' }),
  ca: z.string().max(65_536).nullable().meta({ description: 'CA certificates (PEM); null for the public CAs' }),
  uiUrl: webUrl().nullable().meta({ description: 'base of links in messages; null for the sending host' }),
  template: WebhookTemplate.nullable().optional().meta({ description: 'replaces the standard body of a webhook' }),
  chat: z
    .string()
    .trim()
    .regex(/^(-?\d{1,20}|@\w{1,64})$/, 'enter a chat ID such as -1001234567890, or a channel such as @alerts')
    .optional()
    .meta({ description: 'the ID of a Telegram chat' }),
}
/** Most providers put their credential into the URL. */
const secrets = {
  url: webUrl()
    .nullable()
    .meta({ writeOnly: true, description: 'required for all types except `email`, `pagerduty` and `telegram`' }),
  secret: z.string().max(1000).meta({
    description: 'SMTP password or client secret, signing secret of a webhook, or the key or token of the provider',
  }),
  headers: z.string().max(8_000).optional().meta({
    writeOnly: true,
    description: 'additional headers of a webhook, one "Name: value" on each line',
  }),
}

export const ChannelConfig = z.strictObject({ type: ChannelType, ...fields, ...secrets })
export type ChannelConfig = z.infer<typeof ChannelConfig>

export const NotificationChannelCreate = z.strictObject({
  name: RuleName,
  type: ChannelType,
  enabled: fields.enabled.default(true),
  minSeverity: fields.minSeverity.default('warning'),
  tags: fields.tags.default([]),
  tagProjects,
  sendResolved: fields.sendResolved.default(true),
  email: fields.email.default(null),
  intervalSeconds: fields.intervalSeconds.default(60),
  useProxy: fields.useProxy.default(true),
  ca: fields.ca.default(null),
  uiUrl: fields.uiUrl.default(null),
  template: fields.template,
  chat: fields.chat,
  headers: secrets.headers,
  url: secrets.url.default(null),
  secret: secrets.secret.default(''),
})
export const NotificationChannelUpdate = z.strictObject({ name: RuleName, ...fields, ...secrets }).partial()

export const DeliveryFailure = z.strictObject({
  message: z.string(),
  since: Timestamp,
  attempts: z.number().int(),
  retryAt: Timestamp.meta({ description: 'equal to `since` when a recipient was refused permanently' }),
})
export type DeliveryFailure = z.infer<typeof DeliveryFailure>

export const NotificationChannel = z.strictObject({
  id: Id,
  name: z.string(),
  config: z.strictObject({ type: ChannelType, ...fields }),
  state: z.strictObject({
    status: z.enum(['disabled', 'unused', 'healthy', 'failing']),
    server: z.string().meta({ description: 'host and port that messages go to' }),
    hasSecret: z.boolean(),
    hasHeaders: z.boolean(),
    senderHostId: Id.meta({ description: 'the host that sends the next message' }),
    lastSentAt: Timestamp.nullable().meta({ description: 'tests and heartbeats are not recorded' }),
    failure: DeliveryFailure.nullable(),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type NotificationChannel = z.infer<typeof NotificationChannel>

export const ChannelTestResult = z.strictObject({
  error: z.string().nullable().meta({ description: 'null when the server has accepted the message' }),
})
export type ChannelTestResult = z.infer<typeof ChannelTestResult>
