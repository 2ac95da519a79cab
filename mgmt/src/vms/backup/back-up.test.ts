import { once } from 'node:events'
import { expect, it, vi } from 'vitest'
import { storageRecords } from '../../storage/storage.store.ts'
import { testVmBackups } from '../../testing/vm-backups.ts'
import { BY } from '../../testing/vms.ts'
import { checkpointStore } from './checkpoint.store.ts'

it('continues from the last backup in the same repository, also after a failed one', async () => {
  await using t = await testVmBackups()
  const id = await t.make()
  const first = await t.backUp(id)
  expect(first).toMatchObject({ incremental: false, consistency: 'offline' })
  expect(await t.backUp(id, 'other')).toMatchObject({ incremental: false })
  const backup = vi.spyOn(t.engine, 'backup').mockRejectedValueOnce(new Error('lost'))
  await expect(t.backUp(id)).rejects.toThrow('lost')
  expect(await t.driver.backups.captured()).toEqual([])
  expect(await t.backUp(id)).toMatchObject({ incremental: true })
  expect(backup.mock.lastCall?.[1].parentId).toBe(first.backupId)
  await t.ended(t.service.remove(id, true, BY))
  expect(await checkpointStore(t.core).of(id)).toEqual([])
})

it.each([
  ['after a month', { auditedAt: '2020-01-01T00:00:00.000Z' }],
  ['after a revert', { generationId: 'earlier' }],
])('reads everything once %s, although the bitmap is there', async (_, change) => {
  await using t = await testVmBackups()
  const id = await t.make()
  await t.backUp(id)
  const checkpoints = checkpointStore(t.core)
  for (const checkpoint of await checkpoints.of(id)) await checkpoints.add(id, { ...checkpoint, ...change })
  expect([(await t.backUp(id)).incremental, (await t.backUp(id)).incremental]).toEqual([false, true])
})

it.each(['an automatic start', 'an evacuation'])('is cancelled by %s', async cause => {
  await using t = await testVmBackups()
  const id = await t.make()
  const reading = Promise.withResolvers<void>()
  t.engine.backup = async (_repository, _request, { signal }) => {
    reading.resolve()
    await once(signal, 'abort')
    throw signal.reason
  }
  const outcome = t.backUp(id).catch(String)
  await reading.promise
  const task = { signal: new AbortController().signal, log: () => {}, progress: () => {} }
  if (cause === 'an evacuation') await t.service.moveAway(t.core.hostId, { start: [], requestor: BY }, task)
  else await t.service.startAgain([id], task.signal)
  expect(await outcome).toContain('cancelled')
  expect(t.service.get(id).vm.state.power).toBe(cause === 'an evacuation' ? 'off' : 'running')
})

it('waits for a VM that is about to start with its host', async () => {
  await using t = await testVmBackups({ wrapDriver: driver => ({ ...driver, isAutostartDue: async () => true }) })
  const id = await t.make()
  await t.backUp(id)
  await t.service.update(id, { autostart: true }, t.service.get(id).revision)
  await expect(t.backUp(id)).rejects.toMatchObject({ code: 'locked' })
})

it('stores nothing when the VM stops while it is read', async () => {
  await using t = await testVmBackups()
  const id = await t.make({ start: true })
  const { backup } = t.engine
  t.engine.backup = (...call) => t.driver.act(id, 'stop').then(() => backup(...call))
  await expect(t.backUp(id)).rejects.toThrow('The VM stopped during the backup')
  expect(await checkpointStore(t.core).of(id)).toEqual([])
})

it.each([
  ['quiesced', undefined],
  ['crash', 'guest-fsfreeze-freeze'],
  ['crash', 'guest-fsfreeze-status'],
])('is %s when the agent refuses %s, and never leaves the guest frozen', async (consistency, refused) => {
  let status = 'thawed'
  const askAgent = async (_: string, { execute }: { execute: string }) => {
    if (execute === 'guest-fsfreeze-freeze') status = 'frozen'
    if (execute === 'guest-fsfreeze-thaw') status = 'thawed'
    if (execute === refused) throw new Error('refused')
    return status
  }
  await using t = await testVmBackups({ wrapDriver: driver => ({ ...driver, askAgent }) })
  expect(await t.backUp(await t.make({ start: true }))).toMatchObject({ backup: { labels: { consistency } } })
  expect(status).toBe('thawed')
})

it.each([false, true])('asks for encrypted scratch files if a disk is encrypted: %s', async isEncrypted => {
  await using t = await testVmBackups()
  const id = await t.make()
  const pools = storageRecords(t.core).pools
  const source = { type: 'disk', disk: 'ata-X', encrypted: true }
  if (isEncrypted) await pools.update(t.storage.localPoolId(), ({ config }) => ({ config: { ...config, source } }))
  const capture = vi.spyOn(t.driver.backups, 'capture')
  await t.backUp(id)
  expect(capture.mock.lastCall?.[2]).toMatchObject({ isEncrypted })
})
