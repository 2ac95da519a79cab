import { expect, it } from 'vitest'
import { testCluster } from '../../../testing/cluster.ts'
import type { HostDisk } from '../../disks/disk.schema.ts'
import type { Pool } from '../../storage.schema.ts'

it('a disk of a storage system becomes a pool that both hosts of a cluster use', async () => {
  const cluster = await testCluster(['alpha', 'bravo'])
  try {
    const [alpha, bravo] = cluster.hosts
    if (alpha === undefined || bravo === undefined) throw new Error('no hosts')
    const admin = { ...(await alpha.token('administrator')), 'if-match': '*' }
    const { items }: { items: HostDisk[] } = (await alpha.send('GET', `/api/v1/hosts/${alpha.id}/disks`, admin)).json()
    const create = async (serial: string) => {
      const disk = items.find(each => each.serial === serial)?.id
      return (
        await alpha.send('POST', '/api/v1/pools', admin, { name: 'san', source: { type: 'shared-disk', disk } })
      ).json()
    }
    expect(await create('DATA1')).toMatchObject({
      code: 'invalid_request',
      message: expect.stringContaining('is a local disk'),
    })
    const { taskId, resourceId } = await create('LUN1')
    expect((await alpha.deps.core.tasks.wait(taskId)).error).toBeNull()

    const pools = async (): Promise<Pool[]> => (await bravo.send('GET', '/api/v1/pools', admin)).json().items
    const seen = async () =>
      (await pools()).find(({ id }) => id === resourceId)?.state.hosts?.map(({ status }) => status)
    await expect.poll(seen).toEqual(['online', 'online'])
    const volume = { name: 'data', poolId: resourceId, sizeBytes: 2 ** 30 }
    const made = (await bravo.send('POST', '/api/v1/volumes', admin, volume)).json()
    expect((await bravo.deps.core.tasks.wait(made.taskId)).error).toBeNull()
    const refused = (await alpha.send('DELETE', `/api/v1/pools/${resourceId}`, admin)).json()
    expect(refused).toMatchObject({ code: 'in_use', message: expect.stringContaining('"data"') })
  } finally {
    await cluster.close()
  }
})
