import { SIGNING_SECRET, webReceiver } from '../../mgmt/src/testing/receivers.ts'
import { SimService } from '../lib/service.ts'
import { until } from '../lib/wait.ts'
import { type Figure, figure } from './goals.ts'
import { sized } from './scale.ts'

const ALERTS = sized(10, 1)

/** From the time in an alert to its arrival. The simulator does not shorten the sender's rounds. */
export async function benchNotifications(): Promise<Figure[]> {
  await using web = await webReceiver()
  const service = await SimService.start({ seed: 0, host: 'alpha', validateResponses: false })
  try {
    const api = await service.setUp()
    await api.post('/api/v1/notification-channels', {
      name: 'bench',
      type: 'webhook',
      url: web.url,
      secret: SIGNING_SECRET,
    })
    const delays = () =>
      web
        .webhooks('/')
        .flatMap(({ at, alerts }) =>
          alerts.filter(({ kind }) => kind === 'rule').map(({ raisedAt }) => (at - Date.parse(raisedAt)) / 1000),
        )
    for (let count = 1; count <= ALERTS; count++) {
      await api.post('/api/v1/alert-rules', {
        name: `rule ${count}`,
        target: 'hosts',
        metric: 'memoryPercent',
        threshold: 0,
        minutes: 0,
      })
      await until('the alert arrives', () => delays().length === count, { deadlineMs: 60_000 })
    }
    const note = `slowest of ${ALERTS} alerts to a webhook on loopback, including the wait for grouping; fastest ${Math.min(...delays()).toFixed(1)} s`
    const fields = { key: 'notificationSeconds', what: 'alert to notification', goal: '≤ 10 s', unit: 's', note }
    return [figure(fields, Math.max(...delays()), { atMost: 10 })]
  } finally {
    await service.stop()
  }
}
