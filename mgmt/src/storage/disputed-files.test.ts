import { expect, it } from 'vitest'
import { endDisputes, markDisputedVms } from '../cluster/records/disputed-vms.ts'
import { disableBin } from '../testing/bin.ts'
import { testStorage } from '../testing/storage.ts'

const MIB = 2 ** 20
const who = { name: 'tester' }

/** A host that was removed from its cluster, with a volume in a shared pool. */
async function removedHost() {
  const t = await testStorage({
    async prepare({ records, core }) {
      const config = { type: 'directory', shared: true } as const
      await records.pools.create({ name: 'nas', config, phase: 'ready', hostId: core.hostId })
    },
  })
  const poolId = (await t.records.pools.findByName('nas'))?.id ?? ''
  const create = async (name: string) => {
    const wanted = { name, poolId, sizeBytes: MIB, imageId: null, description: '' }
    const { task, volumeId } = await t.storage.volumes.create(wanted, who)
    await t.core.tasks.wait(task.id)
    return volumeId
  }
  const id = await create('given-away')
  await markDisputedVms(t.core)
  const files = () => t.storage.pools.driverOf(poolId).listVolumeIds()
  return { t, id, create, files, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}

it('a removed host forgets a volume that it has lost, and deletes only the files of newer ones', async () => {
  await using host = await removedHost()
  await disableBin(host.t.storage)
  const { t, id } = host
  for (const each of [id, await host.create('newer')]) {
    const task = await t.storage.volumes.remove(each, (await t.storage.volumes.get(each)).revision, who)
    expect((await t.core.tasks.wait(task.id)).error).toBeNull()
  }
  expect([await t.storage.volumes.list({}), await host.files()]).toEqual([[], [id]])
})

it('it does not change such a volume until it has joined a cluster', async () => {
  await using host = await removedHost()
  const { t, id } = host
  const expand = async () =>
    await t.storage.volumes.update(id, { sizeBytes: 2 * MIB }, (await t.storage.volumes.get(id)).revision)
  await expect(expand()).rejects.toThrow('former cluster')
  await expect(t.storage.moves.check(id, { poolId: t.storage.pools.localId() }, { isOpen: false })).rejects.toThrow(
    'former cluster',
  )
  await t.storage.layers.remove(id, await t.storage.volumeForVm(id))
  expect(await host.files()).toEqual([id])
  await endDisputes(t.core.hostStore)
  await expand()
})

it('nor does it clean up after an interrupted operation', async () => {
  await using host = await removedHost()
  await host.t.records.volumes.update(host.id, { phase: 'creating' })
  const restarted = await host.t.restart()
  await restarted.pools.usable((await restarted.volumes.get(host.id)).config.poolId)
  expect(await host.files()).toEqual([host.id])
})
