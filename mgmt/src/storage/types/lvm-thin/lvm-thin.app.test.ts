import { expect, it } from 'vitest'
import { testApp } from '../../../testing/app.ts'
import type { HostDisk } from '../../disks/disk.schema.ts'

it('a thin pool is made on a blank disk, stores thin volumes only, and grows by another disk', async () => {
  const server = await testApp()
  try {
    const admin = { ...(await server.logIn()), 'if-match': '*' }
    const get = async (path: string) => (await server.send('GET', `/api/v1${path}`, admin)).json()
    const done = async (path: string, payload: object) => {
      const { taskId, resourceId } = (await server.send('POST', `/api/v1${path}`, admin, payload)).json()
      expect((await server.deps.core.tasks.wait(taskId)).error).toBeNull()
      return String(resourceId)
    }
    const { items }: { items: HostDisk[] } = await get(`/hosts/${server.deps.core.hostId}/disks`)
    const [first, second] = ['DATA1', 'DATA2'].map(serial => items.find(disk => disk.serial === serial))
    if (first === undefined || second === undefined) throw new Error('no disks')
    const poolId = await done('/pools', { name: 'thin', source: { type: 'lvm-thin', disks: [first.id] } })
    expect((await get(`/pools/${poolId}`)).state).toMatchObject({
      status: 'online',
      content: ['volumes'],
      capacityBytes: first.sizeBytes,
    })
    const vm = (name: string, disk: object) => ({ name, disks: [{ sizeGiB: 1, provisioning: 'thick', ...disk }] })
    const refused = await server.send('POST', '/api/v1/vms', admin, vm('no', { poolId }))
    expect(refused.json()).toMatchObject({ code: 'invalid_request', message: expect.stringContaining('thin volumes') })
    const vmId = await done('/vms', vm('thick', {}))
    const [disk] = (await get(`/vms/${vmId}`)).config.disks
    expect((await get(`/volumes/${disk.volumeId}`)).config.provisioning).toBe('thick')
    const again = await server.send('POST', `/api/v1/pools/${poolId}/actions/add-disks`, admin, { disks: [first.id] })
    expect(again.json().taskId).toBeDefined()
    expect((await server.deps.core.tasks.wait(again.json().taskId)).error?.code).toBe('in_use')
    await done(`/pools/${poolId}/actions/add-disks`, { disks: [second.id] })
    expect((await get(`/pools/${poolId}`)).config.source.disks).toEqual([first.id, second.id])
    const group = { type: 'lvm-thin', group: 'nowhere' }
    expect((await server.send('POST', '/api/v1/pools', admin, { name: 'x', source: group })).json().code).toBe(
      'not_found',
    )
  } finally {
    await server.close()
  }
})
