import { once } from 'node:events'
import { describe, expect, it, vi } from 'vitest'
import { firmwareRecord } from '../../../cluster/failover/vm-failover.kind.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import { newId } from '../../../core/lib/id.ts'
import { disableBin } from '../../../testing/bin.ts'
import { testVmBackups } from '../../../testing/vm-backups.ts'
import { BY } from '../../../testing/vms.ts'

const TWO_DISKS = { disks: [{ sizeGiB: 1 }, { sizeGiB: 2 }] }

describe('as a new VM', () => {
  it('is a copy beside its original, and takes the place of a deleted one', async () => {
    await using t = await testVmBackups()
    const id = await t.make({ ...TWO_DISKS, autostart: true })
    const { nics, generationId } = t.configOf(id)
    const backup = await t.backUp(id)
    await expect(t.restore(backup)).rejects.toMatchObject({ code: 'name_taken' })
    await expect(t.restore(backup, { name: 'copy', diskIds: [newId()] })).rejects.toThrow('has no disk')
    const copy = t.configOf(await t.restore(backup, { name: 'copy' }))
    expect(copy).toMatchObject({ ...TWO_DISKS, autostart: false, nics: [{ connected: false }] })
    expect(copy.nics[0]?.mac).not.toBe(nics[0]?.mac)
    const connected = t.configOf(await t.restore(backup, { name: 'connected', disconnected: false }))
    expect(connected.nics[0]?.connected).toBe(true)

    await t.ended(t.service.remove(id, true, BY))
    expect(await t.restore(backup)).toBe(id)
    expect(t.configOf(id)).toMatchObject({ nics, autostart: true })
    expect(t.configOf(id).generationId).not.toBe(generationId)
    expect(await t.engine.exports()).toEqual([])
  })

  it('does not delete the volumes that were kept of the original when it fails', async () => {
    await using t = await testVmBackups()
    const id = await t.make()
    const backup = await t.backUp(id)
    await t.ended(t.service.remove(id, false, BY))
    vi.spyOn(t.engine, 'startExport').mockRejectedValueOnce(new Error('lost'))
    await expect(t.restore(backup)).rejects.toThrow()
    expect([t.service.list().length, (await t.pool.listVolumeIds()).length]).toEqual([0, 1])
    expect(await t.restore(backup)).toBe(id)
    expect(await t.pool.listVolumeIds()).toHaveLength(2)
  })
})

describe('in place', () => {
  it('replaces one disk, or all with the hardware, and keeps the notes', async () => {
    await using t = await testVmBackups()
    await disableBin(t.storage)
    const id = await t.make({ ...TWO_DISKS, cpus: 1, start: true })
    const backup = await t.backUp(id)
    await expect(t.restore(backup, { replaceVmId: id })).rejects.toThrow('shut it down')
    await expect(t.restore(backup, { replaceVmId: await t.make({ name: 'b', disks: [] }) })).rejects.toThrow(
      'not a backup of b',
    )
    await t.ended(t.service.power(id, 'stop', BY))
    await t.service.update(id, { cpus: 2, description: 'later' }, t.service.get(id).revision)
    const [first, second] = t.configOf(id).disks
    await t.restore(backup, { replaceVmId: id, diskIds: [second?.id ?? ''] })
    expect(t.configOf(id)).toMatchObject({ cpus: 2, disks: [first, { id: second?.id }] })
    expect(await t.pool.listVolumeIds()).not.toContain(second?.volumeId)
    await t.restore(backup, { replaceVmId: id, start: true })
    const state = { power: 'running', problem: null }
    expect(t.service.get(id).vm).toMatchObject({ config: { cpus: 1, description: 'later' }, state })
    expect(await t.pool.listVolumeIds()).toHaveLength(2)
  })

  it('gives the next host the restored firmware state in the commit that switches the disks', async () => {
    await using t = await testVmBackups()
    const id = await t.make({ firmware: 'uefi', start: true })
    await t.ended(t.service.power(id, 'stop', BY))
    const backup = await t.backUp(id)
    const states = openRecords(t.core.store, firmwareRecord)
    await states.put(id, { variables: 'later' })
    const commit = vi.spyOn(t.core.store, 'commit')
    await t.restore(backup, { replaceVmId: id })
    expect((await states.get(id))?.value.variables).toMatch(/^H4sI/)
    const keys = commit.mock.calls.map(([operations]) => operations.map(({ key }) => key).join(' '))
    expect(keys.filter(text => text.includes('failover-state'))).toEqual([expect.stringContaining(`/vms/${id}`)])
  })

  it.each(['before', 'after'])('has one set of disks when the service is killed %s the commit', async moment => {
    const [reached, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<never>()]
    let isArmed = false
    const hang = async () => {
      if (!isArmed) return
      reached.resolve()
      await ended.promise
    }
    await using t = await testVmBackups({
      withoutBin: true,
      wrapDriver: driver => ({ ...driver, define: spec => hang().then(() => driver.define(spec)) }),
      wrapStorage: storage =>
        moment === 'after'
          ? storage
          : { ...storage, createVolume: (...call) => storage.createVolume(...call).finally(hang) },
    })
    const id = await t.make()
    const backup = await t.backUp(id)
    const old = t.configOf(id).disks[0]?.volumeId
    isArmed = true
    await t.startRestore(backup, { replaceVmId: id })
    await reached.promise
    try {
      const volumeId = (await t.again()).get(id).vm.config.disks[0]?.volumeId
      expect(volumeId === old).toBe(moment === 'before')
      expect(await t.pool.listVolumeIds()).toEqual([volumeId])
      expect((await t.driver.get(id))?.hardware.disks[0]?.path).toContain(volumeId)
      expect(await t.engine.exports()).toEqual([])
    } finally {
      ended.reject(new Error('killed'))
    }
  })
})

it.each(['a user', 'the service'])(
  'keeps a VM whose instant start is cancelled, and continues when %s starts it',
  async by => {
    await using t = await testVmBackups()
    const backup = await t.backUp(await t.make())
    const pulling = Promise.withResolvers<void>()
    vi.spyOn(t.driver.backups, 'pull').mockImplementationOnce(async (_id, _disk, { signal }) => {
      pulling.resolve()
      await once(signal, 'abort')
      signal.throwIfAborted()
    })
    const { task, vmId } = await t.startRestore(backup, { name: 'now', instant: true })
    await pulling.promise
    expect(t.service.get(vmId).vm.state.power).toBe('running')
    await t.core.tasks.wait(t.core.tasks.cancel(task.id).id)
    expect(t.service.get(vmId).vm.state).toMatchObject({ power: 'off', problem: expect.stringMatching(/incomplete/) })
    expect(await t.service.backups.neededBackups()).toMatchObject([{ vmId, backupId: backup.backupId }])
    await expect(t.backUp(vmId)).rejects.toThrow('incomplete')
    if (by === 'a user') await t.ended(t.service.power(vmId, 'start', BY))
    else await t.service.startAgain([vmId], new AbortController().signal)
    await expect
      .poll(() => t.service.get(vmId).vm.state)
      .toMatchObject({ power: 'running', problem: null, taskId: null })
    expect([await t.service.backups.neededBackups(), await t.engine.exports()]).toEqual([[], []])
  },
)

it.each([
  ['passed', true, true],
  ['failed', true, false],
  ['unconfirmed', false, false],
])('reports a boot test as %s, and leaves nothing', async (status, hadAgent, hasAgent) => {
  let responds = hadAgent
  const askAgent = () => (responds ? Promise.resolve('thawed') : Promise.reject(new Error('no agent')))
  await using t = await testVmBackups({ wrapDriver: driver => ({ ...driver, askAgent }) })
  const backup = await t.backUp(await t.make({ start: true }))
  responds = hasAgent
  const { result } = await t.service.backups.bootTest(backup, { timeoutSeconds: hasAgent ? 60 : 0 }, BY)
  expect(await result).toMatchObject({ status, screenshot: expect.any(Buffer) })
  expect([t.service.list().length, (await t.pool.listVolumeIds()).length, await t.engine.exports()]).toEqual([1, 1, []])
})

it('refuses a boot test that the host has no memory for', async () => {
  await using t = await testVmBackups()
  const backup = await t.backUp(await t.make({ memoryMiB: 64 * 1024 }))
  await expect(t.service.backups.bootTest(backup, {}, BY)).rejects.toThrow('of free memory')
})
