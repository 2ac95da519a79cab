import { Readable } from 'node:stream'
import { describe, expect, it, vi } from 'vitest'
import type { Cluster } from '../../cluster/cluster.schema.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import { newId } from '../../core/lib/id.ts'
import type { Store } from '../../core/store/store.ts'
import { ONLY_DEFAULT } from '../../model/projects/tag-projects.rules.ts'
import {
  type DeliverySituation,
  missedEntries,
  owedTo,
  retryDelayMs,
  senderAfterFailure,
  senderOf,
  type TaggedAlert,
} from './delivery.rules.ts'
import { knownAlerts } from './known-alerts.ts'
import {
  discordBody,
  type Message,
  mattermostBody,
  ntfyBody,
  slackBody,
  subjectOf,
  teamsBody,
  telegramBody,
} from './message.rules.ts'
import { renderTemplate } from './webhook.rules.ts'

const minute = (count: number) => new Date(count * 60_000).toISOString()
const ALERT: TaggedAlert = {
  id: newId(),
  kind: 'disk',
  severity: 'warning',
  title: 'A disk is failing',
  message: 'Replace it.',
  resource: { kind: 'hosts', id: 'alpha', name: 'alpha' },
  page: '/hosts/alpha',
  raisedAt: minute(2),
  changedAt: minute(2),
  endedAt: null,
  acknowledged: null,
  earlier: [],
  tags: ['db'],
}
const channel = (config = {}): DeliverySituation['channel'] => ({
  id: 'channel',
  config: { type: 'email', minSeverity: 'warning', tags: [], sendResolved: true, ...config },
})
const notified = { [ALERT.id]: ALERT }
const silenced = (config = {}) => ({
  silences: [{ alertIds: [], hostIds: [], vmIds: [], tags: [], startsAt: null, endsAt: minute(20), ...config }],
})
const ownDatabases = { tags: ['db'], tagProjects: ONLY_DEFAULT }
const ended = { endedAt: minute(5) }
const flapping = { raisedAt: minute(6), earlier: [{ raisedAt: minute(2), ...ended }] }
const acknowledged = { by: 'ada', at: minute(3), comment: '' }

it.each<[string, 'sent' | 'not sent' | 'dropped', Partial<TaggedAlert>, Partial<DeliverySituation>]>([
  ['a new alert', 'sent', {}, {}],
  ['a delivered alert', 'not sent', {}, { notified }],
  ['an escalation', 'sent', { severity: 'critical' }, { notified }],
  ['a new occurrence', 'sent', { raisedAt: minute(9) }, { notified }],
  ['a quick return', 'not sent', flapping, { notified }],
  ['the resolution of a flapping alert', 'not sent', { ...flapping, endedAt: minute(8) }, { notified }],
  ['the resolution of an acknowledged alert', 'sent', { endedAt: minute(10), acknowledged }, { notified }],
  ['a lower severity', 'not sent', { severity: 'info' }, {}],
  ['another tag', 'not sent', {}, { channel: channel({ tags: ['web'] }) }],
  ['an acknowledged alert', 'not sent', { acknowledged }, {}],
  ['an alert in a silence of all', 'not sent', {}, silenced()],
  ['an alert with a silenced tag', 'not sent', {}, silenced({ tags: ['DB'] })],
  ['a silenced tag in another project', 'sent', { projectId: 'shop' }, silenced(ownDatabases)],
  ['a tag in another project', 'not sent', { projectId: 'shop' }, { channel: channel(ownDatabases) }],
  ['a tag in its project', 'sent', {}, { channel: channel(ownDatabases) }],
  ['a silenced alert', 'not sent', {}, silenced({ alertIds: [ALERT.id] })],
  ['an alert while another host is silenced', 'sent', {}, silenced({ hostIds: ['bravo'] })],
  ['an alert before a silence', 'sent', {}, silenced({ startsAt: minute(11) })],
  ['an alert after a silence', 'sent', {}, silenced({ endsAt: minute(9) })],
  ['a resolution, even in a silence,', 'sent', ended, { notified, ...silenced() }],
  ['a resolution that may not last', 'not sent', { endedAt: minute(9.5) }, { notified }],
  ['the resolution of an unreported alert', 'not sent', ended, {}],
  ['the resolution of an earlier occurrence', 'not sent', { raisedAt: minute(0), endedAt: minute(1) }, { notified }],
  ['an unwanted resolution', 'dropped', ended, { notified, channel: channel({ sendResolved: false }) }],
  ['the end of an event', 'dropped', { ...ended, kind: 'task' }, { notified }],
  ['the same for PagerDuty', 'sent', { ...ended, kind: 'task' }, { notified, channel: channel({ type: 'pagerduty' }) }],
  ['an alert that ended while the channel was down', 'sent', ended, { notified: missedEntries([ALERT], {}) }],
])('%s is %s', (_, outcome, alert, situation) => {
  const usual = { channel: channel(), notified: {}, silences: [], now: 600_000, scale: 1 }
  const { due, obsolete } = owedTo({ ...usual, alerts: [{ ...ALERT, ...alert }], ...situation })
  expect([due.length, obsolete.length]).toEqual([Number(outcome === 'sent'), Number(outcome === 'dropped')])
})

describe('the sender', () => {
  const members = [
    { id: 'c', status: 'online' },
    { id: 'a', status: 'unreachable' },
    { id: 'b', status: 'online' },
  ] as const
  const cluster = { hostId: 'c', members }

  it('stays while it responds, and hands over after two failures', () => {
    expect([null, 'a', 'c'].map(senderId => senderOf(cluster, { senderId }))).toEqual(['b', 'b', 'c'])
    expect([1, 2].map(attempts => senderAfterFailure(cluster, attempts))).toEqual(['c', 'b'])
    expect([1, 2, 5000].map(retryDelayMs)).toEqual([5_000, 10_000, 300_000])
  })

  it('asks other hosts for their alerts only without quorum, and keeps the latest version', async () => {
    const { tags: _, ...own } = ALERT
    const body = JSON.stringify({ items: [{ ...own, severity: 'critical', changedAt: minute(3) }], total: 1 })
    const request = vi.fn(async (_hostId: string) => Object.assign(Readable.from([body]), { statusCode: 200 }))
    const known = knownAlerts(
      {} as Store,
      { alerts: () => [own], waitingAlerts: () => [] },
      () => ({ request }) as unknown as MemberPort,
    )
    const severity = async (readOnlyReason: string | null) =>
      (await known({ ...cluster, readOnlyReason } as unknown as Cluster, {}))[0]?.severity
    expect(await severity(null)).toBe('warning')
    expect(request).not.toHaveBeenCalled()
    await vi.waitFor(async () => expect(await severity('no quorum')).toBe('critical'), 10_000)
    expect(new Set(request.mock.calls.map(([hostId]) => hostId))).toEqual(new Set(['b']))
    expect(await severity(null)).toBe('critical')
  })

  it('takes an alert whose record is gone as resolved, but only with quorum', async () => {
    const known = knownAlerts({} as Store, { alerts: () => [], waitingAlerts: () => [] }, () => expect.fail())
    const alone = (readOnlyReason: string | null) => ({ members: [], readOnlyReason }) as unknown as Cluster
    expect(await known(alone('no quorum'), notified)).toEqual([])
    expect(await known(alone(null), notified)).toMatchObject([{ title: ALERT.title, endedAt: expect.any(String) }])
  })
})

describe('a message', () => {
  const uiUrl = 'https://alpha.test'
  const of = (alerts: TaggedAlert[]): Message => ({
    id: '1',
    source: 'lab',
    sender: 'alpha',
    uiUrl,
    isTest: false,
    alerts,
  })

  it('keeps names as text', () => {
    const message = of([{ ...ALERT, title: '<!channel> [a](b)\r\nBcc: c' }])
    const text = '[lab] Warning: <!channel> [a](b) Bcc: c'
    expect(subjectOf(message)).toBe(text)
    expect(slackBody(message).text).toContain('&lt;!channel&gt;')
    expect(slackBody(message).blocks[0]).toMatchObject({ text: { type: 'plain_text', text } })
    expect(teamsBody(message).attachments[0]?.content.body[0]?.inlines).toMatchObject([{ type: 'TextRun', text }])
    expect(mattermostBody(message).text).toContain('\\<\u200b!channel\\> \\[a\\](b)')
  })

  it('stays text in the template of a webhook', () => {
    const text = '"},\n<a>&b=$& {{id}} \\'
    const render = (format: 'json' | 'form' | 'xml', body: string) => renderTemplate({ format, body }, () => text)
    expect(JSON.parse(render('json', '{"a":{"b":"{{ text }}"}}'))).toEqual({ a: { b: text } })
    expect([...new URLSearchParams(render('form', 'a={{text}}'))]).toEqual([['a', text]])
    expect(render('xml', '{{text}}')).not.toMatch(/[<>"]|&[^#]/)
  })

  it('with hundreds of long alerts stays within the limits of each provider', () => {
    const message = of(
      Array.from({ length: 500 }, () => ({ ...ALERT, title: '語'.repeat(300), message: '語'.repeat(5000) })),
    )
    expect(subjectOf(message)).toContain('(and 499 more)')
    expect(slackBody(message).blocks.length).toBeLessThan(50)
    expect(Buffer.byteLength(JSON.stringify(teamsBody(message)))).toBeLessThan(28_000)
    expect(Buffer.byteLength(ntfyBody(message, `${uiUrl}/topic`).message)).toBeLessThan(4096)
    expect(telegramBody(message, '1').text.length).toBeLessThan(4096)
    expect(discordBody(message).content.length).toBeLessThanOrEqual(2000)
  })
})
