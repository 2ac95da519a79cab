import { expect, it, onTestFinished, vi } from 'vitest'
import type { Cluster } from '../../cluster/cluster.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import { NotificationChannelCreate } from '../../model/alerts/channel.schema.ts'
import { testCore } from '../../testing/core.ts'
import { createChannelService } from './channel.service.ts'
import { testAlert } from './compose.ts'
import { createSender } from './sender.ts'
import { sentLogStore } from './sent-log.store.ts'

it('a host that has just started sends nothing until the quorum confirms that its sent log is current', async () => {
  const core = testCore()
  // For its first seconds, a host reports a quorum that it has not seen yet.
  const cluster = async () => ({ hostId: core.hostId, members: [], readOnlyReason: null }) as unknown as Cluster
  const sentLogs = sentLogStore(core)
  const channels = createChannelService(core, sentLogs, cluster)
  await channels.create(NotificationChannelCreate.parse({ name: 'chat', type: 'slack', url: 'http://chat.test' }))
  const [channel = expect.fail()] = await channels.list()
  const alert = {
    ...testAlert(channel),
    severity: 'critical',
    resource: { kind: 'hosts', id: 'a', name: 'a' },
  } as const
  const catchUp = vi.fn(sentLogs.catchUp).mockRejectedValue(new ApiError('unavailable', 'There is no quorum.'))
  const transport = vi.fn(async () => ({ error: null, isSent: true }))
  const parts = { sentLogs: { ...sentLogs, catchUp }, transport, cluster, alerts: async () => [alert] }
  const sender = createSender(core, { ...parts, uiPort: 443, scale: 1 })
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(async () => {
    vi.useRealTimers()
    await sender.close()
    await core.close()
  })
  await sender.start()
  const rounds = (isEnough: () => boolean) =>
    vi.waitUntil(() => vi.advanceTimersByTimeAsync(2_000).then(isEnough), { timeout: 30_000, interval: 5 })

  await rounds(() => catchUp.mock.calls.length >= 5)
  expect(transport).not.toHaveBeenCalled()

  catchUp.mockReset()
  await rounds(() => transport.mock.calls.length > 0)
  expect(catchUp).toHaveBeenCalledOnce()
})
