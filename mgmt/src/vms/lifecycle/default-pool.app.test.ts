import { expect, onTestFinished, test, vi } from 'vitest'
import { failoverStore } from '../../cluster/failover/failover.store.ts'
import { clusterWithPool } from '../../testing/cluster-with-pool.ts'

test('with high availability, a new VM gets a shared pool unless it opts out', { timeout: 120_000 }, async () => {
  const { hosts, close, poolId, send, done } = await clusterWithPool(['alpha', 'bravo'])
  onTestFinished(close)
  const isShared = async (name: string, more: object = {}) => {
    const { resourceId } = await done('/vms', {
      name,
      memoryMiB: 256,
      disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }],
      ...more,
    })
    const { disks } = (await send('GET', `/vms/${resourceId}`)).body.config
    return disks.map((disk: { poolId: string }) => disk.poolId === poolId)
  }
  expect(await isShared('before')).toEqual([false, false])

  for (const { deps } of hosts.slice(0, 1)) await failoverStore(deps.core.store).put({ enabled: true })
  for (const { deps } of hosts)
    await vi.waitFor(async () => expect(await failoverStore(deps.core.store).settings()).toEqual({ enabled: true }))
  expect(await isShared('web')).toEqual([true, true])
  expect(await isShared('scratch', { restartElsewhere: false })).toEqual([false, false])
})
