import { afterAll, expect, it } from 'vitest'
import type { NotificationChannel } from '../../../mgmt/src/model/alerts/channel.schema.ts'
import {
  mailReceiver,
  receiverCertificate,
  SIGNING_SECRET,
  SMTP_LOGIN,
  webReceiver,
} from '../../../mgmt/src/testing/receivers.ts'
import { tinyproxy } from '../../../mgmt/src/testing/tinyproxy.ts'
import { until } from '../../lib/wait.ts'
import { HOST_NAME } from '../context.ts'
import { soon, type ThreeHosts } from '../three-hosts.ts'

const CHANNELS = '/api/v1/notification-channels'
const PROXY_PASSWORD = 'proxy-secret-7'
const RULE_ALERT = 'Memory in use on'
const LOSS = `The cluster is read-only on ${HOST_NAME}`

/** Sets up channels whose sender is not the first host, and returns checks for the tests that kill the other two. */
export function notificationsStage(hosts: ThreeHosts) {
  const servers = new AsyncDisposableStack()
  let web: Awaited<ReturnType<typeof webReceiver>>
  let mail: Awaited<ReturnType<typeof mailReceiver>>
  afterAll(() => servers.disposeAsync())

  const create = (body: object) => hosts.api.post<NotificationChannel>(CHANNELS, { minSeverity: 'critical', ...body })
  const at = (path: string) => ({ url: `http://10.0.2.2:${web.port}${path}`, useProxy: false })
  const hooks = (title: string, status = 'active') =>
    web
      .webhooks('/hook')
      .flatMap(({ alerts, ...message }) =>
        alerts
          .filter(alert => alert.title.startsWith(title) && alert.status === status)
          .map(alert => ({ ...message, alert })),
      )
  const mails = (line: string) => mail.mails.filter(({ content }) => content.includes(`\r\n${line}`))
  const expectLossOnce = () => {
    expect(hooks(LOSS)).toMatchObject([{ sender: HOST_NAME }])
    expect(mails(`Critical: ${LOSS}`)).toMatchObject([{ isEncrypted: true, to: ['ops@example.test'] }])
  }

  it('a test message leaves in the format of each provider', async () => {
    web = servers.use(await webReceiver())
    const marks = { slack: 'plain_text', teams: 'AdaptiveCard', pagerduty: 'routing_key', ntfy: '"topic":"alerts"' }
    for (const [type, mark] of Object.entries(marks)) {
      const url = at(type === 'ntfy' ? '/ntfy/alerts' : `/${type}/`)
      const { id } = await create({ name: type, type, enabled: false, secret: SIGNING_SECRET, ...url })
      expect(await hosts.api.post(`${CHANNELS}/${id}/actions/test`)).toEqual({ error: null })
      expect(web.requests(`/${type}/`)[0]?.body).toContain(mark)
    }
  })

  it('the alert of a rule is sent by a host that the servers accept, email through a proxy', async () => {
    const { api } = hosts
    const { ca, ...tls } = await receiverCertificate()
    mail = servers.use(await mailReceiver(tls))
    const proxy = servers.use(await tinyproxy(PROXY_PASSWORD))
    await api.change('PUT', '/api/v1/settings/proxy', {
      url: `10.0.2.2:${proxy.port}`,
      user: 'ada',
      password: PROXY_PASSWORD,
    })
    web.accepts = ({ body }) => !body.includes(`"sender":"${HOST_NAME}"`)
    mail.accepts = content => !content.includes(`Sent by LimiQuantix on ${HOST_NAME}`)
    await create({ name: 'hook', type: 'webhook', secret: SIGNING_SECRET, ...at('/hook') })
    await create({ name: 'mail', type: 'email', email: mail.settings, secret: SMTP_LOGIN.password, ca })
    await create({ name: 'monitor', type: 'heartbeat', intervalSeconds: 10, ...at('/beat') })
    const { hostId, members } = await hosts.cluster()
    const hostIds = members.map(({ id }) => id).filter(id => id !== hostId)
    const endsAt = new Date(Date.now() + 3_600_000).toISOString()
    const silence = await api.post<{ id: string }>('/api/v1/silences', { name: 'Known', hostIds, endsAt })
    const condition = { target: 'hosts', metric: 'memoryUsedBytes', threshold: 1, minutes: 0, severity: 'critical' }
    await api.post('/api/v1/alert-rules', { name: 'Memory in use', ...condition })

    const isTold = (name: string) =>
      hooks(`${RULE_ALERT} ${name}`).length * mails(`Critical: ${RULE_ALERT} ${name}`).length > 0
    const raised = async () => (await hosts.list<{ kind: string }>('alerts')).filter(({ kind }) => kind === 'rule')
    await until('the first alert arrives', async () => isTold(HOST_NAME) && (await raised()).length === 3, soon)
    expect(hooks(RULE_ALERT)).toHaveLength(1)
    await api.change('DELETE', `/api/v1/silences/${silence.id}`)
    await until('the silenced alerts follow', () => isTold('bravo') && isTold('charlie'), soon)
    expect(new Set(await proxy.requests())).toEqual(new Set([`CONNECT 127.0.0.1:${mail.port}`]))
    // A sender that is killed before it has recorded a message causes a duplicate.
    const lastAt = { hook: web.webhooks('/hook').at(-1)?.at ?? 0, mail: mail.mails.at(-1)?.at ?? 0 }
    for (const [name, sentAt] of Object.entries(lastAt)) {
      const isRecorded = async () => {
        const { state } = await hosts.named<NotificationChannel>('notification-channels', name)
        return state.senderHostId !== hostId && Date.parse(state.lastSentAt ?? '') >= sentAt
      }
      await until(`another host has recorded its message to ${name}`, isRecorded, soon)
    }
    web.accepts = mail.accepts = () => true
  })

  return {
    /** While the first host is left without quorum. */
    async expectLossesReported(): Promise<void> {
      const isTold = () => hooks(LOSS).length * mails(`Critical: ${LOSS}`).length > 0
      await until('the first host reports that it has no quorum', isTold, soon)
      expectLossOnce()
      // It cannot tell their failure from its own isolation, so it only names them.
      expect([...hooks('bravo is not responding'), ...hooks('charlie is not responding')]).toEqual([])
      expect(hooks(LOSS)[0]?.alert.message).toContain('cannot reach bravo or charlie')
      expect(hooks(RULE_ALERT)).toHaveLength(3)
      const delays = hooks(LOSS).map(({ at, alert }) => at - Date.parse(alert.raisedAt))
      console.log(`notifications without quorum left after ${delays.join(', ')} ms`)
      const beats = web.requests('/beat').length
      await until('the heartbeat continues', () => web.requests('/beat').length > beats, soon)
    },
    /** After one host was declared gone, and the other has returned. */
    async expectResolutionReported(): Promise<void> {
      const isTold = () => hooks(LOSS, 'resolved').length * mails(`Resolved: ${LOSS}`).length > 0
      await until('the resolution arrives', isTold, soon)
      expectLossOnce()
      const { output } = await hosts.first.sh('journalctl --no-pager --quiet --unit "limiquantix*"')
      expect(output).toContain('sent a notification')
      for (const secret of [SIGNING_SECRET, SMTP_LOGIN.password, '/hook']) expect(output).not.toContain(secret)
    },
  }
}
