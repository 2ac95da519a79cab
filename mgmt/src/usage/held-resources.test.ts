import { hash } from 'node:crypto'
import { gzipSync } from 'node:zlib'
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest'
import { type Customer, type Provider, provider } from '../testing/customers.ts'
import { fileServer } from '../testing/file-server.ts'
import { tinyIso } from '../testing/storage.ts'
import { created } from '../testing/tenants.ts'

/** Quotas count what a project really holds, and not only what its settings say. */

const MIB = 2 ** 20
const GIB = 2 ** 30
const QUOTA = /^409 This exceeds the project's quota/

let t: Provider
const used = async (project: string) => (await t.admin.get(`/projects/${project}/quota`)).state

beforeAll(async () => {
  t = await provider()
})
afterAll(() => t.host.close())

describe('a running VM', () => {
  const large = { name: 'large', cpus: 3, memoryMiB: 3072, start: true, disks: [{ sizeGiB: 1 }] }
  const small = { cpus: 1, memoryMiB: 256 }

  it('counts with what it booted with until it stops', async () => {
    const api = await t.customer('shrinking', {}, { cpus: 4, memoryMiB: 4096 })
    await api.createVm(large)
    await api.change('/vms/large', small)
    expect((await api.get('/vms/large')).state.heldSize).toEqual({ cpus: 3, memoryMiB: 3072 })
    expect(await used('shrinking')).toMatchObject({ cpus: 3, memoryMiB: 3072 })
    expect(await api.outcome('POST', '/vms', { name: 'second', cpus: 1, memoryMiB: 3072 })).toMatch(QUOTA)
    expect(await api.outcome('POST', '/vms', { name: 'second', cpus: 3, memoryMiB: 256 })).toMatch(QUOTA)
    await api.change('/vms/large', { memoryMiB: 3072 })
    await api.change('/vms/large', small)
    await api.run('/vms/large/actions/pause')
    await t.host.deps.core.workers.idle()
    expect(await used('shrinking')).toMatchObject({ memoryMiB: 3072 })
    await api.run('/vms/large/actions/stop')
    await expect.poll(() => used('shrinking')).toMatchObject(small)
  })

  it('gives back what was added while it ran', async () => {
    const api = await t.customer('elastic', {}, { memoryMiB: 4096 })
    await api.createVm({ ...large, memoryMiB: 1024 })
    await api.change('/vms/large', { memoryMiB: 2048 })
    await api.change('/vms/large', { memoryMiB: 1024 })
    await expect.poll(() => used('elastic')).toMatchObject({ memoryMiB: 1024 })
  })

  it('needs quota for the guest in a snapshot with memory', async () => {
    const api = await t.customer('saving', {}, { memoryMiB: 4096 })
    await api.createVm(large)
    await api.change('/vms/large', small)
    await api.run('/vms/large/snapshots', { name: 'warm', memory: true })
    await api.run('/vms/large/actions/stop')
    await expect.poll(() => used('saving')).toMatchObject(small)
    await api.createVm({ name: 'second', memoryMiB: 3072 })
    expect(
      await api.outcome('POST', '/vms/large/snapshots/warm/actions/revert', { discardCurrentState: true }),
    ).toMatch(QUOTA)
    await api.completed(api.send('DELETE', '/vms/second'))
    await api.run('/vms/large/snapshots/warm/actions/revert', { discardCurrentState: true })
    expect(await used('saving')).toMatchObject({ cpus: 3, memoryMiB: 3072 })
  })

  it('counts in its resource pool, and in the project that it is transferred to', async () => {
    const api = await t.customer('pooled')
    await created(t.admin, '/resource-pools', { name: 'limited', projectIds: ['pooled'], memoryLimitMiB: 4096 })
    await api.createVm(large)
    await api.change('/vms/large', small)
    expect((await t.admin.get('/resource-pools/limited')).state.memoryMiB).toBe(3072)
    expect(await api.outcome('POST', '/vms', { name: 'second', memoryMiB: 3072 })).toMatch(/^409 .*memory limit/)
    await t.customer('tiny', {}, { memoryMiB: 1024 })
    expect(await t.admin.outcome('POST', '/vms/pooled:large/actions/transfer', { projectId: 'tiny' })).toMatch(QUOTA)
  })
})

describe('storage', () => {
  /** A project whose quota has 1 MiB left. */
  async function nearlyFull(name: string): Promise<Customer> {
    const api = await t.customer(name, {}, { storageGiB: 1 })
    await api.run('/volumes', { name: 'data', sizeBytes: GIB - MIB })
    return api
  }

  it('includes disks that were larger in a snapshot', async () => {
    const api = await t.customer('reverting', {}, { storageGiB: 4 })
    const { config } = await api.createVm({ name: 'db', disks: [{ sizeGiB: 1 }] })
    await api.run('/vms/db/snapshots', { name: 'small' })
    await api.change(`/volumes/${config.disks[0]?.volumeId}`, { sizeBytes: 3 * GIB })
    await api.run('/vms/db/snapshots', { name: 'large' })
    await api.run('/vms/db/snapshots/small/actions/revert', { discardCurrentState: true })
    await api.run('/volumes', { name: 'more', sizeBytes: 3 * GIB })
    expect(await api.outcome('POST', '/vms/db/snapshots/large/actions/revert', { discardCurrentState: true })).toMatch(
      QUOTA,
    )
  })

  it('includes a pending upload', async () => {
    const api = await t.customer('uploading', {}, { storageGiB: 2 })
    await created(api, '/uploads', { name: 'pending', sizeBytes: GIB })
    expect(await api.outcome('POST', '/volumes', { name: 'data', sizeBytes: 2 * GIB })).toMatch(QUOTA)
    expect(await api.outcome('DELETE', `/uploads/${await api.idOf('/uploads', 'pending')}`)).toBe('204')
    await api.run('/volumes', { name: 'data', sizeBytes: 2 * GIB })
  })

  it('limits what an upload is decompressed to, and does not count it twice', async () => {
    const api = await nearlyFull('compressing')
    const upload = async (name: string, content: Buffer) => {
      const { id } = await created(api, '/uploads', { name, sizeBytes: content.length })
      const headers = { 'content-type': 'application/octet-stream', 'upload-offset': '0' }
      await api.send('PATCH', `/uploads/${id}`, content, headers)
      return await api.errorOf(`/uploads/${id}/actions/complete`)
    }
    expect(await upload('bomb', gzipSync(Buffer.alloc(16 * MIB, 1)))).toMatchObject({
      code: 'quota_exceeded',
      message: expect.stringContaining('the file needs more than the 1 MiB that are left'),
    })
    await api.send('DELETE', `/uploads/${await api.idOf('/uploads', 'bomb')}`)
    expect(await upload('fitting', tinyIso(0.75 * MIB))).toBeNull()
    expect((await used('compressing')).storageGiB).toBe(1 - MIB / 4 / GIB)
  })

  it.each([true, false])('includes a download (without a length: %s)', async isChunked => {
    const api = await nearlyFull(`downloading-${isChunked}`)
    await t.admin.send('PUT', '/settings/downloads', { allowPrivateAddresses: true })
    const small = tinyIso(0.75 * MIB)
    await using server = await fileServer({
      '/large.iso': { content: tinyIso(4 * MIB), isChunked },
      '/small.iso': { content: small, isChunked },
    })
    const download = (name: string) =>
      api.errorOf('/images/actions/import', { name, url: `${server.url}/${name}.iso`, checksum: hash('sha256', small) })
    const error = await download('large')
    expect(error?.code).toBe('quota_exceeded')
    expect((await api.get('/uploads')).items).toEqual([])
    expect(await download('small')).toBeNull()
  })

  it('includes exports, but always admits one', async () => {
    const api = await t.customer('leaving', {}, { storageGiB: 2 })
    await api.createVm({ name: 'db', disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })
    const first = await api.run('/vms/db/actions/export')
    expect((await used('leaving')).storageGiB).toBeGreaterThan(2)
    expect(await api.errorOf('/vms/db/actions/export')).toMatchObject({ code: 'quota_exceeded' })
    expect(await api.outcome('DELETE', `/exports/${first}`)).toBe('204')
    expect((await used('leaving')).storageGiB).toBe(2)
    await api.run('/vms/db/actions/export')
  })

  it('does not include a removed export whose files could not be cleaned up', async () => {
    const api = await t.customer('unlucky', {}, { storageGiB: 2 })
    await api.createVm({ name: 'db', disks: [{ sizeGiB: 1 }, { sizeGiB: 1 }] })
    const id = await api.run('/vms/db/actions/export')
    const { hostStore } = t.host.deps.core
    const commit = hostStore.commit.bind(hostStore)
    const failing = vi.spyOn(hostStore, 'commit').mockImplementation(async (operations, conditions) => {
      if (operations.some(({ key }) => key.includes('settings/scratch-'))) throw new Error('disk I/O error')
      return await commit(operations, conditions)
    })
    expect(await api.outcome('DELETE', `/exports/${id}`).finally(() => failing.mockRestore())).toBe('204')
    expect((await used('unlucky')).storageGiB).toBe(2)
  })
})
