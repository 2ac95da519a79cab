import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { chooseOtherHost } from '../../cluster/peers/other-host.ts'
import { DEFAULT_PROJECT_ID } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { ResourcePoolCreate } from '../../model/resource-pools/resource-pool.schema.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { clusterWithPool, SOON } from '../../testing/cluster-with-pool.ts'
import { testCore } from '../../testing/core.ts'
import { createEnforcer } from './enforcer.ts'
import { createResourcePoolService } from './resource-pool.service.ts'

let t: Awaited<ReturnType<typeof clusterWithPool>>
beforeAll(async () => {
  t = await clusterWithPool(['alpha', 'bravo'])
})
afterAll(() => t.close())

const ANY = { 'if-match': '*' }
const host = (index: number) => t.hosts[index]?.deps ?? expect.fail('no such host')
const create = async (body: object) => (await t.send('POST', '/resource-pools', body)).body

it('two hosts together stay within the memory limit of a parent', async () => {
  await create({ name: 'lab', memoryLimitMiB: 768 })
  await create({ name: 'tests', parentId: 'lab' })
  const request = (n: number) =>
    t.send('POST', '/vms', { name: `t${n}`, memoryMiB: 256, resourcePoolId: 'tests', hostId: host(n % 2).core.hostId })
  const responses = await Promise.all([0, 1, 2, 3, 4].map(request))
  expect(responses.map(({ status }) => status).sort()).toEqual([202, 202, 202, 409, 409])
  expect((await t.send('GET', '/resource-pools/lab')).body.state).toMatchObject({ vms: 3, memoryMiB: 768 })
  expect((await t.send('DELETE', '/resource-pools/tests', undefined, ANY)).body.code).toBe('in_use')
})

it('the VMs of a project use its resource pool, of which it has one', async () => {
  const projectIds = [DEFAULT_PROJECT_ID]
  await create({ name: 'small', projectIds, memoryLimitMiB: 128 })
  expect((await t.send('POST', '/vms', { name: 'large', memoryMiB: 256 })).body.message).toMatch(/limit .* by 128 MiB/)
  expect((await create({ name: 'second', projectIds })).message).toMatch(/uses the resource pool "small"/)
  await t.send('DELETE', '/resource-pools/small', undefined, ANY)
})

it('reserved memory is kept from placement, starts, growth and failover, but not from migrations', async () => {
  const { core, features } = host(0)
  const { peers } = features.cluster.service
  const onBravo = { hostId: host(1).core.hostId, start: true }
  const [outside, off] = [await t.vm('outside', onBravo), await t.vm('off')]
  await create({ name: 'gold', memoryReservationMiB: Math.floor((await peers.totalCapacity()).memoryMiB) - 256 })
  const reserved = /keep its free memory for the reservations/
  expect((await t.send('POST', '/vms', { name: 'new' })).body.message).toMatch(reserved)
  expect((await t.send('POST', `/vms/${off}/actions/start`)).body.message).toMatch(reserved)
  expect((await t.send('PATCH', `/vms/${outside}`, { memoryMiB: 512 }, ANY)).body.message).toMatch(reserved)
  const inside = await t.vm('inside', { ...onBravo, resourcePoolId: 'gold' })

  const hosts = async () =>
    (await peers.all().hosts()).map(each =>
      each.id === core.hostId ? each : { ...each, state: { ...each.state, status: 'offline' as const } },
    )
  const failOver = async (id: string) => {
    const vm = (await readKind(core.store, vmKind).get(id)) ?? expect.fail('no such VM')
    return await chooseOtherHost(vm, {}, [], { store: core.store, all: { ...peers.all(), hosts } })
  }
  await expect(failOver(outside)).rejects.toThrow(reserved)
  expect((await failOver(inside)).name).toBe('alpha')
  await t.done(`/vms/${outside}/actions/migrate`, { live: true })
})

it('a host reports that it cannot configure a slice, until it can', async () => {
  const core = testCore()
  const configure = vi.fn().mockRejectedValueOnce(new Error('no bus'))
  const enforcer = createEnforcer(core, { configure }, { threads: () => 4, vms: async () => [] })
  const pools = createResourcePoolService(core, async () => ({ cpus: 4, memoryMiB: 0 }))
  await enforcer.start()
  const pool = await pools.create(ResourcePoolCreate.parse({ name: 'lab' }))
  await vi.waitFor(() => expect(enforcer.problem()).toBe('no bus'), SOON)
  await pools.update(pool, { cpuLimit: 1 })
  await vi.waitFor(() => expect(enforcer.problem()).toBeUndefined(), SOON)
  await enforcer.close()
  await core.close()
})
