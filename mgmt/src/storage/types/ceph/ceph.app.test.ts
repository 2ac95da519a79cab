import { expect, it } from 'vitest'
import { testApp } from '../../../testing/app.ts'
import type { HostDisk } from '../../disks/disk.schema.ts'
import { storageRecords } from '../../storage.store.ts'
import type { CephCluster } from './cluster.schema.ts'

it('Ceph is created on blank disks, reports its health, grows, and releases a disk', async () => {
  const server = await testApp()
  try {
    const admin = { ...(await server.logIn()), 'if-match': '*' }
    const get = async (path: string) => (await server.send('GET', `/api/v1${path}`, admin)).json()
    const post = async (path: string, payload: object) =>
      (await server.send('POST', `/api/v1${path}`, admin, payload)).json()
    const done = async (path: string, payload: object) => {
      const { taskId, resourceId } = await post(path, payload)
      expect((await server.deps.core.tasks.wait(taskId)).error).toBeNull()
      return String(resourceId)
    }
    const { items }: { items: HostDisk[] } = await get(`/hosts/${server.deps.core.hostId}/disks`)
    const ids = ['DATA1', 'DATA2', 'DATA3'].map(serial => items.find(disk => disk.serial === serial)?.id)
    const source = { type: 'ceph', disks: ids.slice(0, 2), copies: 2 }
    expect(await post('/pools', { name: 'x', source: { ...source, copies: 3 } })).toMatchObject({
      code: 'invalid_request',
      message: expect.stringContaining('3 copies require 3 disks'),
    })
    const poolId = await done('/pools', { name: 'safe', source })
    expect(await get(`/pools/${poolId}`)).toMatchObject({
      config: { type: 'ceph', shared: true },
      state: { status: 'online', content: ['volumes'] },
    })
    const refused = await post(`/pools/${poolId}/actions/remove-disk`, { disk: 0 })
    expect((await server.deps.core.tasks.wait(refused.taskId)).error?.message).toContain('Add a disk first')
    const increase = `/pools/${poolId}/actions/increase-copies`
    expect((await post(increase, { copies: 3 })).message).toContain('3 copies require 3 disks')
    await done(`/pools/${poolId}/actions/add-disks`, { disks: [ids[2]] })
    expect(await get(`/pools/${poolId}/cluster`)).toMatchObject({ health: 'good', copies: 2, disks: [{}, {}, {}] })
    await done(`/pools/${poolId}/actions/remove-disk`, { disk: 0 })
    expect((await get(`/pools/${poolId}`)).config.source.disks).toEqual(ids.slice(1))

    await done(`/pools/${poolId}/actions/add-disks`, { disks: [ids[0]] })
    expect((await post(increase, { copies: 2 })).message).toContain('can only be increased')
    await done(increase, { copies: 3 })
    expect((await get(`/pools/${poolId}`)).config.source.copies).toBe(3)

    await storageRecords(server.deps.core).pools.update(poolId, { phase: 'deleting' })
    expect(await get(`/pools/${poolId}/cluster`)).toMatchObject({ code: 'illegal_state' })
  } finally {
    await server.close()
  }
})

it('a host leaves a pool with all of its disks, also when it is lost', async () => {
  const server = await testApp()
  try {
    const admin = { ...(await server.logIn()), 'if-match': '*' }
    const get = async (path: string) => (await server.send('GET', `/api/v1${path}`, admin)).json()
    const post = async (path: string, payload?: object) =>
      (await server.send('POST', `/api/v1${path}`, admin, payload)).json()
    const ended = async (path: string, payload?: object) => {
      const { taskId, resourceId } = await post(path, payload)
      return { ...(await server.deps.core.tasks.wait(taskId)), resourceId: String(resourceId) }
    }
    const hosts: { id: string; name: string }[] = (await get('/hosts')).items
    const { items }: { items: HostDisk[] } = await get(`/hosts/${server.deps.core.hostId}/disks`)
    const [own, bravo, charlie] = hosts.map(({ id: hostId, name }, index) => ({
      hostId,
      name,
      disks: items.filter(({ serial }) => serial === `DATA${index + 1}`).map(({ id }) => id),
    }))
    if (own === undefined || bravo === undefined || charlie === undefined) throw new Error('there are three hosts')
    const otherHosts = [bravo, charlie].map(({ hostId, disks }) => ({ hostId, disks }))
    const source = { type: 'ceph', disks: own.disks, otherHosts, copies: 1 }
    const { resourceId: poolId } = await ended('/pools', { name: 'safe', source })
    const places = async () => {
      const cluster: CephCluster = await get(`/pools/${poolId}/cluster`)
      return cluster.hosts.map(({ hostId, status }) => [hostId, status])
    }
    const all = [own, bravo, charlie].map(({ hostId }) => [hostId, 'working'])
    expect((await places()).sort()).toEqual(all.sort())
    expect((await ended(`/hosts/${bravo.hostId}/pools/${poolId}/actions/remove-all-disks`)).error).toBeNull()

    const remove = `/pools/${poolId}/actions/remove-lost-host`
    const lost = { host: charlie.hostId.slice(-12), confirmName: charlie.name }
    expect(await post(remove, { ...lost, confirmName: 'x' })).toMatchObject({ code: 'invalid_request' })
    expect(await post(remove, lost)).toMatchObject({ code: 'illegal_state', message: 'charlie is online.' })
    expect((await ended(`/hosts/${charlie.hostId}/actions/power-off`, { confirmName: charlie.name })).error).toBeNull()
    const now = { health: 'warning', problems: [{ code: 'OSD_HOST_DOWN' }, {}], onlyMissingPercent: 50 }
    await expect.poll(() => get(`/pools/${poolId}/cluster`)).toMatchObject(now)
    expect((await ended(remove, lost)).error?.message).toContain('only on offline disks')
    expect((await ended(remove, { ...lost, acceptLoss: true })).error).toBeNull()
    expect(await places()).toEqual([[own.hostId, 'working']])
  } finally {
    await server.close()
  }
})

it('an existing cluster is used with a key, which is neither shown nor part of a stored hash', async () => {
  const server = await testApp()
  try {
    const admin = { ...(await server.logIn()), 'idempotency-key': 'k' }
    const post = async (payload: object) => (await server.send('POST', '/api/v1/pools', admin, payload)).json()
    const source = { type: 'ceph', monitors: ['192.0.2.7'], user: 'vms', pool: 'rbd' }
    expect(await post({ name: 'far', source })).toMatchObject({ code: 'invalid_request' })
    const pasted = { ...source, monitors: ['mon_host = 192.0.2.7'], user: 'client.vms' }
    const key = Buffer.alloc(28, 7).toString('base64')
    const { taskId, resourceId } = await post({ name: 'far', source: pasted, key })
    expect((await server.deps.core.tasks.wait(taskId)).error).toBeNull()
    const shown = await server.send('GET', `/api/v1/pools/${resourceId}`, admin)
    expect(shown.json().config.source).toEqual(source)
    expect(shown.body).not.toContain(key)
    expect(server.deps.hostDb.prepare('SELECT key FROM idempotency').all()).toEqual([])
    expect((await server.send('GET', `/api/v1/pools/${resourceId}/cluster`, admin)).json().code).toBe('illegal_state')
  } finally {
    await server.close()
  }
})

it('hard disks are only mixed with SSDs on request, and are reported', async () => {
  const server = await testApp()
  try {
    const admin = await server.logIn()
    const get = async (path: string) => (await server.send('GET', `/api/v1${path}`, admin)).json()
    const post = async (path: string, payload: object) =>
      (await server.send('POST', `/api/v1${path}`, admin, payload)).json()
    const done = async (path: string, payload: object) => {
      const { taskId, resourceId } = await post(path, payload)
      expect((await server.deps.core.tasks.wait(taskId)).error).toBeNull()
      return String(resourceId)
    }
    const [hdd, ssd] = ['ata-Simulated_HDD_PHOTOS', 'ata-Simulated_SSD_DATA1']
    await done(`/hosts/${server.deps.core.hostId}/disks/${hdd}/actions/wipe`, { confirm: hdd })
    const refused = { code: 'invalid_request', message: expect.stringContaining('both hard disks and SSDs') }
    const on = (...disks: string[]) => ({ name: 'safe', source: { type: 'ceph', disks, copies: 1 } })
    expect(await post('/pools', on(ssd, hdd))).toMatchObject(refused)

    const pool = `/pools/${await done('/pools', on(ssd))}`
    expect(await post(`${pool}/actions/add-disks`, { disks: [hdd] })).toMatchObject(refused)
    await done(`${pool}/actions/add-disks`, { disks: [hdd], allowMixedDisks: true })
    expect(await get(`${pool}/cluster`)).toMatchObject({
      health: 'warning',
      problems: [{ code: 'MIXED_DISKS', advice: expect.stringMatching(/^This concerns disk 1 /) }],
      disks: [{ rotational: false }, { rotational: true }],
    })
  } finally {
    await server.close()
  }
})
