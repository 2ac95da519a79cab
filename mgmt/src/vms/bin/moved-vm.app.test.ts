import { afterAll, beforeAll, expect, it } from 'vitest'
import { clusterWithPool, SOON } from '../../testing/cluster-with-pool.ts'

let cluster: Awaited<ReturnType<typeof clusterWithPool>>

beforeAll(async () => {
  cluster = await clusterWithPool(['alpha', 'bravo'])
}, 300_000)
afterAll(() => cluster.close())

const items = async (): Promise<{ id: string }[]> => (await cluster.send('GET', '/deleted-items')).body.items
const disksOf = async (vmId: string): Promise<{ id: string }[]> =>
  (await cluster.send('GET', `/vms/${vmId}`)).body.config.disks

it('deleted disks can be purged and restored after their VM has moved to another host', async () => {
  const [alpha, bravo] = cluster.hosts
  const disk = { sizeGiB: 1, poolId: cluster.poolId }
  const vmId = await cluster.vm('web', { hostId: alpha?.id, disks: [disk, disk, disk] })
  for (const { id } of (await disksOf(vmId)).slice(1)) {
    expect(await cluster.send('DELETE', `/vms/${vmId}/disks/${id}?deleteVolume=true`)).toMatchObject({ status: 202 })
    await expect.poll(() => cluster.stateOf(vmId), SOON).toMatchObject({ taskId: null })
  }
  await cluster.done(`/vms/${vmId}/actions/migrate`, { hostId: bravo?.id })

  const [purged, restored] = await items()
  expect(await cluster.send('DELETE', `/deleted-items/${purged?.id}`)).toMatchObject({ status: 202 })
  await cluster.done(`/deleted-items/${restored?.id}/actions/restore`, {})
  await expect.poll(items, SOON).toEqual([])
  expect(await disksOf(vmId)).toHaveLength(2)
})
