import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, it, vi } from 'vitest'
import { VmClone } from '../../model/vms/vm.schema.ts'
import { INTEGRATION_BRIDGE } from '../../network/overlay/overlay.rules.ts'
import { BY, simPorts, testVms, UNTAGGED_ID } from '../../testing/vms.ts'
import type { VmDriver } from '../vm.driver.ts'
import type { VmService } from '../vm.service.ts'

/** Defines adapters as earlier versions did: without any VLAN setting. */
const earlierVersion = (driver: VmDriver): VmDriver => ({
  ...driver,
  define: (spec, ...how) => driver.define({ ...spec, nics: spec.nics.map(nic => ({ ...nic, vlan: null })) }, ...how),
})

async function updatedHost() {
  const t = await testVms({ wrapDriver: earlierVersion })
  const id = await t.make({ nics: [{ networkId: UNTAGGED_ID }] })
  await t.service.close()
  const vlans = async () => {
    const vm = await t.driver.get(id)
    return { defined: vm?.hardware.nics[0]?.vlan, live: vm?.live?.nics[0]?.vlan }
  }
  return { t, id, vlans, [Symbol.asyncDispose]: t[Symbol.asyncDispose] }
}

describe('an adapter that an earlier version has defined on an untagged network', () => {
  it('is restricted while its VM runs', async () => {
    await using host = await updatedHost()
    const { t, id, vlans } = host
    await t.driver.act(id, 'start')
    expect(await vlans()).toEqual({ defined: null, live: null })
    const service = await t.again()
    await expect.poll(vlans).toEqual({ defined: 0, live: 0 })
    await expect.poll(() => service.list()[0]?.state).toMatchObject({ problem: null, restartRequired: false })
  })

  it('is not reported as a change by another tool, and is restricted before its VM starts', async () => {
    await using host = await updatedHost()
    const { t, id, vlans } = host
    const atStart: unknown[] = []
    const { act } = t.driver
    t.driver.act = async (...action) => {
      atStart.push((await vlans()).defined)
      await act(...action)
    }
    const service = await t.again()
    expect(service.list()[0]?.state.problem).toBeNull()
    await service.power(id, 'start', BY)
    await expect.poll(() => atStart).toEqual([0])
  })

  it('is restricted when its VM appears later, as from a snapshot or another host', async () => {
    await using host = await updatedHost()
    const { t, id, vlans } = host
    await t.again()
    await t.driver.act(id, 'start')
    await expect.poll(vlans).toEqual({ defined: 0, live: 0 })
  })

  it.for<[string, (service: VmService, id: string) => Promise<unknown>]>([
    ['a task', (service, id) => service.power(id, 'stop', BY)],
    ['an edit', (service, id) => service.update(id, { cpus: 2 }, service.get(id).revision)],
    ['a clone', (service, id) => service.clone(id, VmClone.parse({ name: 'copy' }), BY)],
  ])('delays %s while it is being restricted, instead of refusing it', async ([, request]) => {
    await using host = await updatedHost()
    const { t, id } = host
    const [begun, mayEnd] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()]
    const { adjust } = t.driver
    vi.spyOn(t.driver, 'adjust').mockImplementationOnce(async (...change) => {
      begun.resolve()
      await mayEnd.promise
      return await adjust(...change)
    })
    const service = await t.again()
    await t.driver.act(id, 'start')
    await begun.promise

    const accepted = request(service, id).then(() => 'accepted', String)
    const early = await Promise.race([accepted, delay(200, 'waiting')])
    mayEnd.resolve()
    expect([early, await accepted]).toEqual(['waiting', 'accepted'])
  })
})

it('a VM that joins a security group while it leaves its last one is filtered again at once', async () => {
  await using t = await testVms()
  const { networks } = simPorts(t)
  const { attachment } = networks
  let isMember = true
  using _members = vi.spyOn(networks, 'isFiltered').mockImplementation(() => isMember)
  using _plugs = vi.spyOn(networks, 'attachment').mockImplementation(async id => ({
    ...(await attachment(id)),
    ...(isMember && { bridge: INTEGRATION_BRIDGE, isFiltered: true }),
  }))
  const id = await t.make({ start: true })
  await t.service.close()

  const { adjust } = t.driver
  const bridges: unknown[] = []
  t.driver.adjust = async (spec, ...how) => {
    isMember = true
    const refused = await adjust(spec, ...how)
    bridges.push((await t.driver.get(id))?.live?.nics[0]?.bridge)
    return refused
  }
  isMember = false
  await t.again()
  await expect.poll(() => bridges, { timeout: 10_000 }).toEqual(['br-test', INTEGRATION_BRIDGE])
})
