import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { gzipSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { OutcomeUnknownError } from '../../core/store/store.ts'
import { disableBin } from '../../testing/bin.ts'
import { testStorage, tinyIso } from '../../testing/storage.ts'

const MIB = 1024 * 1024
const who = { name: 'tester' }
const create = (name: string) => ({ name, sizeBytes: 8 * MIB, imageId: null, description: '' })
const vm = { kind: 'vms', id: newId(), name: 'web-1' } as const

describe('volumes', () => {
  it('are created by a task and then ready', async () => {
    await using t = await testStorage()
    const { task, volumeId } = await t.storage.volumes.create(create('data'), who)
    expect(task).toMatchObject({ kind: 'volume.create', requestor: 'tester', targets: [{ id: volumeId }] })
    expect((await t.core.tasks.wait(task.id)).status).toBe('succeeded')
    expect(await t.storage.volumes.view(await t.storage.volumes.get(volumeId))).toMatchObject({
      name: 'data',
      config: { sizeBytes: 8 * MIB, poolId: t.storage.pools.localId() },
      state: { phase: 'ready', format: 'qcow2', attachedTo: null, taskId: null, problem: null },
    })
    expect(existsSync(t.pool.volumePath(volumeId))).toBe(true)
    await expect(t.storage.volumes.create(create('DATA'), who)).rejects.toMatchObject({ code: 'name_taken' })
  })

  it.each([
    ['x-error-nospace', 'no_space'],
    ['x-error-503', 'unavailable'],
    ['x-error-500', 'internal'],
  ])('leave no record and no file when making them fails (%s)', async (name, code) => {
    await using t = await testStorage()
    const { task, volumeId } = await t.storage.volumes.create(create(name), who)
    expect(await t.core.tasks.wait(task.id)).toMatchObject({ status: 'failed', error: { code } })
    await expect(t.storage.volumes.get(volumeId)).rejects.toMatchObject({ code: 'not_found' })
    expect(await t.pool.listVolumeIds()).toEqual([])
    expect(await t.records.volumes.findByName(name)).toBeUndefined()
  })

  it('keep their file when the cluster stops responding while they become ready', async () => {
    await using t = await testStorage()
    const { store } = t.core
    const commit = store.commit
    let isLost = false
    store.commit = async (...args) => {
      if (isLost) throw new ApiError('unavailable', 'The majority does not respond.')
      const result = await commit(...args)
      isLost = JSON.stringify(args).includes('"phase":"ready"')
      if (isLost) throw new OutcomeUnknownError()
      return result
    }
    const { task, volumeId } = await t.storage.volumes.create(create('data'), who)
    expect(await t.core.tasks.wait(task.id)).toMatchObject({ status: 'failed', error: { code: 'unavailable' } })
    store.commit = commit
    expect(await t.storage.volumes.get(volumeId)).toMatchObject({ phase: 'ready' })
    expect(await t.pool.listVolumeIds()).toEqual([volumeId])
  })

  it('are refused at once when the pool is full', async () => {
    await using t = await testStorage({ capacityBytes: MIB / 2 })
    await expect(t.storage.volumes.create(create('big'), who)).rejects.toMatchObject({
      code: 'no_space',
      details: { availableBytes: Math.floor((MIB / 2) * 0.95) },
    })
    expect(await t.records.volumes.list()).toEqual([])
  })

  it('grow, also while a VM uses them, and never shrink', async () => {
    await using t = await testStorage()
    const { task, volumeId: id } = await t.storage.volumes.create(create('data'), who)
    await t.core.tasks.wait(task.id)
    const { volumes } = t.storage
    const revision = async () => (await volumes.get(id)).revision
    await expect(volumes.update(id, { sizeBytes: 4 * MIB }, await revision())).rejects.toThrow('cannot be shrunk')
    t.open.add(id)
    // Through the VM, which has the file open.
    await volumes.update(id, { sizeBytes: 12 * MIB }, await revision())
    expect(t.grown).toEqual([[id, 12 * MIB]])
    await volumes.update(id, { description: 'while running' }, await revision())
    t.open.delete(id)
    const grown = await volumes.update(id, { sizeBytes: 16 * MIB, name: 'data-2' }, await revision())
    expect(grown).toMatchObject({ name: 'data-2', config: { sizeBytes: 16 * MIB, description: 'while running' } })
    expect((await t.pool.volumeInfo({ id }))?.virtualSizeBytes).toBe(16 * MIB)
    await expect(volumes.update(id, { name: 'z' }, grown.revision - 1)).rejects.toMatchObject({ code: 'etag_mismatch' })
  })

  it('are not truncated when another tool enlarged them', async () => {
    await using t = await testStorage()
    const { task, volumeId: id } = await t.storage.volumes.create(create('data'), who)
    await t.core.tasks.wait(task.id)
    const record = await t.storage.volumes.get(id)
    await t.pool.growVolume(record, 32 * MIB)
    t.open.add(id)
    await expect(t.storage.volumes.update(id, { sizeBytes: 16 * MIB }, record.revision)).rejects.toThrow(
      'cannot be shrunk',
    )
    expect(t.grown).toEqual([])
  })

  it('of replicas grow by less than their pool has rounded them up', async () => {
    await using t = await testStorage()
    const { task, volumeId: id } = await t.storage.volumes.create(create('data'), who)
    await t.core.tasks.wait(task.id)
    await t.pool.growVolume({ id }, 12 * MIB)
    await t.storage.growVolume(id, 9 * MIB)
    expect((await t.storage.volumes.get(id)).config.sizeBytes).toBe(12 * MIB)
    expect((await t.pool.volumeInfo({ id }))?.virtualSizeBytes).toBe(12 * MIB)
  })

  it('are not deleted while a VM uses them', async () => {
    await using t = await testStorage()
    await disableBin(t.storage)
    const { task, volumeId: id } = await t.storage.volumes.create(create('data'), who)
    await t.core.tasks.wait(task.id)
    const { revision } = await t.storage.volumes.get(id)
    t.used.set(id, [vm])
    expect((await t.storage.volumes.view(await t.storage.volumes.get(id))).state.attachedTo).toEqual(vm)
    await expect(t.storage.volumes.remove(id, revision, who)).rejects.toMatchObject({
      code: 'in_use',
      message: expect.stringContaining('web-1'),
    })
    t.used.delete(id)
    await t.core.tasks.wait((await t.storage.volumes.remove(id, revision, who)).id)
    expect(await t.pool.listVolumeIds()).toEqual([])
    await expect(t.storage.volumes.get(id)).rejects.toMatchObject({ code: 'not_found' })
  })

  it('are created for a VM inside its own task and know their owner', async () => {
    await using t = await testStorage()
    let id = ''
    const task = await t.core.tasks.start(
      { kind: 'vm.create', title: 'x', targets: [vm], requestor: 'tester' },
      async context => {
        const input = { name: 'web-1-disk', sizeBytes: 8 * MIB, imageId: null, owner: vm }
        id = (await t.storage.createVolume(input, context)).id
      },
    )
    expect((await t.core.tasks.wait(task.id)).status).toBe('succeeded')
    expect(await t.storage.volumesOwnedBy(vm.id)).toEqual([id])
    expect(await t.storage.volumeForVm(id)).toEqual({
      name: 'web-1-disk',
      path: t.pool.volumePath(id).replace('.qcow2', '.1.qcow2'),
      format: 'qcow2',
    })
    await t.storage.deleteVolume(id)
    await t.storage.deleteVolume(id)
    expect(await t.pool.listVolumeIds()).toEqual([])
  })

  it('that could be neither created nor undone are deleted once no task is creating them', async () => {
    let isAway = true
    await using t = await testStorage({
      wrap: pool => ({
        ...pool,
        deleteVolume: volume => (isAway ? Promise.reject(new Error('x')) : pool.deleteVolume(volume)),
      }),
    })
    const { volumes } = t.storage
    const remove = async (id: string) => volumes.remove(id, (await volumes.get(id)).revision, who)
    const { task, volumeId } = await volumes.create(create('x-error-500'), who)
    await t.core.tasks.wait(task.id)
    const making = await t.core.tasks.start(
      { kind: 'vm.create', title: 'Create web-1', targets: [vm], requestor: 'tester' },
      async context => {
        const input = { name: 'y-error-500', sizeBytes: 8 * MIB, imageId: null, owner: vm }
        await t.storage.createVolume(input, context).catch(() => {})
        const [own = ''] = await t.storage.volumesOwnedBy(vm.id)
        const { state } = await volumes.view(await volumes.get(own))
        expect(state).toMatchObject({ phase: 'creating', taskId: context.taskId })
        await expect(remove(own)).rejects.toMatchObject({ code: 'locked' })
      },
    )
    expect((await t.core.tasks.wait(making.id)).error).toBeNull()
    isAway = false
    for (const id of [volumeId, ...(await t.storage.volumesOwnedBy(vm.id))]) {
      expect((await t.core.tasks.wait((await remove(id)).id)).status).toBe('succeeded')
    }
    expect(await volumes.list({})).toEqual([])
  })

  it('report that their file is missing', async () => {
    await using t = await testStorage()
    const { task, volumeId: id } = await t.storage.volumes.create(create('data'), who)
    await t.core.tasks.wait(task.id)
    await t.pool.deleteVolume({ id })
    expect((await t.storage.volumes.view(await t.storage.volumes.get(id))).state.problem).toContain('missing')
  })
})

describe('after a crash', () => {
  it('unfinished volumes are undone, deletions completed, the rest kept', async () => {
    await using t = await testStorage()
    const poolId = t.storage.pools.localId()
    const signal = new AbortController().signal
    const leftover = async (name: string, phase: 'creating' | 'ready' | 'deleting', hasFile: boolean) => {
      const config = { poolId, sizeBytes: MIB, description: '' }
      const record = await t.records.volumes.create({ name, config, phase, hostId: t.core.hostId })
      if (hasFile) await t.pool.createVolume(record.id, MIB, signal)
      return record.id
    }
    await leftover('made-halfway', 'creating', true)
    await leftover('hardly-begun', 'creating', false)
    await leftover('deleted-halfway', 'deleting', true)
    const kept = await leftover('kept', 'ready', true)
    const grown = await leftover('grown', 'ready', true)
    await t.pool.growVolume({ id: grown }, 4 * MIB)

    const storage = await t.restart()
    expect((await storage.volumes.list({})).map(record => record.name)).toEqual(['kept', 'grown'])
    expect((await t.pool.listVolumeIds()).sort()).toEqual([kept, grown].sort())
    expect((await storage.volumes.get(grown)).config.sizeBytes).toBe(4 * MIB)
    await storage.close()
  })

  it('disks, images and uploads whose records were lost are recovered', async () => {
    await using t = await testStorage()
    const [volume, iso, disk, text, upload] = [newId(), newId(), newId(), newId(), newId()]
    await t.pool.createVolume(volume, MIB, new AbortController().signal)
    const cd = tinyIso()
    cd.write('Tools, 2nd edition'.padEnd(32), 16 * 2048 + 40, 'latin1')
    await writeFile(t.pool.imagePath(iso), cd)
    await writeFile(t.pool.imagePath(disk), Buffer.alloc(MIB))
    await writeFile(t.pool.imagePath(text), gzipSync('text'))
    await writeFile(`${t.root}/uploads/${upload}.part`, 'x')

    const storage = await t.restart()
    const [found] = await storage.volumes.list({})
    expect(found).toMatchObject({ id: volume, name: `found-${volume.slice(-12)}`, config: { sizeBytes: MIB } })
    expect(await storage.volumeForVm(volume)).toMatchObject({ path: t.pool.volumePath(volume) })
    const reading = t.core.tasks.holder(storage.pools.localId())
    expect(await t.core.tasks.wait(reading?.id ?? '')).toMatchObject({ status: 'succeeded' })
    const images = (await storage.images.list()).map(record => [record.id, record.name, record.config.format])
    expect(images).toEqual([
      [iso, `Tools-2nd-edition-${iso.slice(-12)}`, 'iso'],
      [disk, `found-${disk.slice(-12)}`, 'raw'],
    ])
    const sha256 = createHash('sha256').update(cd).digest('hex')
    expect((await storage.images.get(iso)).config).toMatchObject({ sha256, sizeBytes: cd.length })
    // Other files are never deleted.
    expect((await t.pool.listImageIds()).sort()).toEqual([iso, disk, text].sort())
    expect((await storage.uploads.list()).map(record => record.name)).toEqual([`found-${upload.slice(-12)}`])
    expect(await t.pool.listUploadIds()).toEqual([upload])
    await storage.close()
  })

  it('nothing is changed while the pool is offline, and everything is repaired when it is back', async () => {
    let away = false
    const gone = () => Promise.reject(Object.assign(new Error('away'), { code: 'EIO' }))
    await using t = await testStorage({ wrap: pool => ({ ...pool, space: () => (away ? gone() : pool.space()) }) })
    away = true
    expect((await t.storage.pools.list())[0]?.state).toMatchObject({ status: 'offline', problem: expect.any(String) })
    await expect(t.storage.volumes.create(create('x'), who)).rejects.toThrow()
    expect(await t.records.volumes.list()).toEqual([])
    away = false
    expect((await t.storage.pools.list())[0]?.state.status).toBe('online')
    const { task, volumeId: id } = await t.storage.volumes.create(create('x'), who)
    await t.core.tasks.wait(task.id)
    away = true
    await expect(t.storage.volumes.remove(id, (await t.storage.volumes.get(id)).revision, who)).rejects.toThrow('away')
    await expect(t.storage.deleteVolume(id)).rejects.toThrow('away')
    expect((await t.storage.volumes.get(id)).phase).toBe('ready')
    expect(await t.pool.listVolumeIds()).toEqual([id])
  })
})
