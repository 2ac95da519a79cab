import { expect, test } from 'vitest'
import { VmClone } from '../../model/vms/vm.schema.ts'
import { readSimDisk, writeSimDisk } from '../../storage/driver/layer.sim.ts'
import { deathAt } from '../../testing/death.ts'
import { twoHosts } from '../../testing/two-hosts.ts'
import { BY } from '../../testing/vms.ts'

test.each([
  { where: 'in the shared pool', isItsPool: false, linked: false },
  { where: 'linked, in the shared pool', isItsPool: false, linked: true },
  { where: 'in a pool of the other host', isItsPool: true, linked: false },
])('clones are created on another host: $where', async ({ isItsPool, linked }) => {
  const hosts = await twoHosts('old', deathAt(), { isItsPool })
  await using a = hosts.a
  await using b = hosts.b
  const id = await a.make({ disks: [{ sizeGiB: 1, ...(!isItsPool && { poolId: hosts.poolId }) }] })
  const pathOf = async (host: typeof a, vm: string) => (await host.driver.get(vm))?.hardware.disks[0]?.path ?? ''
  await writeSimDisk(await pathOf(a, id), 7)
  const to = { hostId: b.core.hostId, ...(isItsPool && { poolId: b.storage.pools.localId() }) }
  const wanted = VmClone.parse({ name: 'copy', count: 2, linked, start: true, ...to })
  const ended = await a.ended(a.service.clone(id, wanted, BY).then(({ task }) => task))
  expect(ended).toMatchObject({ status: 'succeeded', error: null })
  const clones = b.service.list().filter(({ name }) => name.startsWith('copy-'))
  expect(clones).toHaveLength(2)
  for (const clone of clones) {
    expect(clone.state).toMatchObject({ power: 'running', problem: null })
    expect(await readSimDisk(await pathOf(b, clone.id))).toBe(7)
    expect(await a.driver.get(clone.id)).toBeUndefined()
  }
  expect(await pathOf(a, id)).not.toBe('')
})

test('nothing is created when no other host can take the clones', async () => {
  const hosts = await twoHosts('old', deathAt())
  await using b = hosts.b
  await using _a = hosts.a
  // Nobody is beside the second host.
  const id = await b.make()
  const wanted = VmClone.parse({ name: 'copy', hostId: hosts.a.core.hostId })
  await expect(b.service.clone(id, wanted, BY)).rejects.toMatchObject({ code: 'illegal_state' })
  expect(b.service.list().map(({ name }) => name)).toEqual(['web-1'])
})
