import { expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { testCore } from '../../testing/core.ts'
import { createSimIscsiDriver } from './iscsi.driver.sim.ts'
import { createIscsiService } from './iscsi.service.ts'
import { createSharedTargets } from './shared.service.ts'

const wanted = { target: 'iqn.2026-12.example.nas:disks', portals: ['10.0.0.5:3260'] }
const BY = { name: 'admin' }

it('no host is disconnected while one of them uses a disk', async () => {
  const core = testCore()
  const busy = newId()
  const names = new Map([
    [core.hostId, 'alpha'],
    [busy, 'bravo'],
  ])
  const hosts = { hostIds: () => [...names.keys()], hostName: (id: string) => names.get(id) ?? id }
  let used: string | undefined = '36001405'
  const driver = { ...createSimIscsiDriver(), usedDisk: async (id: string) => (id === busy ? used : undefined) }
  const own = createIscsiService(core, driver, hosts, () => ({ poolsOnDisks: async () => [] }))
  const noPeers = { hostIds: () => [], hostName: String, request: () => Promise.reject(new Error('there are none')) }
  const shared = createSharedTargets(core, own, hosts, () => noPeers)
  for (const id of names.keys()) await core.tasks.wait((await own.connect(id, wanted, BY)).task.id)
  const { id, task } = await shared.connect(wanted, BY)
  expect(await core.tasks.wait(task.id)).toMatchObject({ error: null })
  const disconnect = async () => await core.tasks.wait((await shared.disconnect(id, BY)).id)
  const connected = async () =>
    (await Promise.all([...names.keys()].map(each => own.get(each)))).map(({ targets }) => targets.length)

  const { error } = await disconnect()
  expect(error).toMatchObject({ code: 'in_use', message: expect.stringMatching(/^bravo: The disk 36001405 is in use/) })
  expect([await connected(), (await shared.get()).targets.length]).toEqual([[1, 1], 1])

  used = undefined
  expect(await disconnect()).toMatchObject({ error: null })
  expect([await connected(), (await shared.get()).targets]).toEqual([[0, 0], []])
  await core.close()
})

it('a request that has waited neither duplicates a target nor drops a portal', async () => {
  const core = testCore()
  const hosts = { hostIds: () => [core.hostId], hostName: () => 'alpha' }
  const own = createIscsiService(core, createSimIscsiDriver(), hosts, () => ({ poolsOnDisks: async () => [] }))
  const noPeers = { hostIds: () => [], hostName: String, request: () => Promise.reject(new Error('there are none')) }
  const shared = createSharedTargets(core, own, hosts, () => noPeers)
  const connect = async (portal: string) =>
    (await core.tasks.wait((await shared.connect({ ...wanted, portals: [portal] }, BY)).task.id)).error?.code
  const portals = async () => (await shared.get()).targets.map(each => each.portals.length)

  expect(await Promise.all(['10.0.0.5:3260', '10.0.0.5:3260'].map(connect))).toEqual([undefined, undefined])
  expect(await portals()).toEqual([1])
  expect(await Promise.all(['10.0.1.5:3260', '10.0.2.5:3260'].map(connect))).toEqual([undefined, undefined])
  expect(await portals()).toEqual([3])
  await core.close()
})
