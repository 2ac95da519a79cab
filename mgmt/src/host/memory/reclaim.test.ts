import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import { openKind } from '../../core/kinds/kind-store.ts'
import { transact } from '../../core/kinds/transaction.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { testVms } from '../../testing/vms.ts'
import { createBalloons } from './balloons.ts'
import { createKsm } from './ksm.ts'
import { createSimMemoryDriver } from './memory.driver.sim.ts'
import type { MemoryDriver } from './memory.driver.ts'
import { planBalloons } from './reclaim.rules.ts'

const TOTAL_MIB = 100_000
let t: Awaited<ReturnType<typeof testVms>>
let driver: MemoryDriver
let usedPercent: number
/** VMs that an earlier version has started. */
let exposed: string[]

beforeEach(async () => {
  t = await testVms()
  const sim = createSimMemoryDriver(t.driver)
  driver = {
    ...sim,
    load: async () => ({ totalMiB: TOTAL_MIB, availableMiB: TOTAL_MIB * (1 - usedPercent / 100) }),
    guests: async () => (await sim.guests()).map(guest => ({ ...guest, isPrivate: !exposed.includes(guest.name) })),
  }
  usedPercent = 50
  exposed = []
})
afterEach(() => t[Symbol.asyncDispose]())

const start = (name: string, more = {}) => t.make({ name, memoryMiB: 1_000, disks: [], nics: [], start: true, ...more })

async function giveToCustomer(id: string): Promise<void> {
  const config = { description: '', addressRange: null, poolIds: [], networkIds: [], imageIds: [] }
  const project = await openKind(t.core, projectKind).create({ name: 'customer', config })
  const vms = openKind(t.core, vmKind)
  await transact(t.core.store, [vms.transferring(await vms.require(id), project.id)])
}

describe('KSM', () => {
  const rounds = async (ksm: ReturnType<typeof createKsm>, isEnabled = true) => {
    for (let round = 0; round < 2; round++) await ksm.run(isEnabled)
    return await driver.ksm()
  }

  it('runs only while memory is short, for the default project, and is undone when there is room', async () => {
    const ksm = createKsm(t.core, driver)
    await start('own')
    await giveToCustomer(await start('theirs', { memoryMiB: 5_000 }))
    expect(await rounds(ksm)).toEqual({ isRunning: false, savedMiB: 0 })
    usedPercent = 85
    expect(await rounds(ksm)).toEqual({ isRunning: true, savedMiB: 100 })
    usedPercent = 75
    expect(await rounds(ksm)).toEqual({ isRunning: true, savedMiB: 100 })
    usedPercent = 99
    expect(await rounds(ksm, false)).toEqual({ isRunning: false, savedMiB: 100 })
    usedPercent = 50
    expect(await rounds(ksm, false)).toEqual({ isRunning: false, savedMiB: 0 })
    expect(await ksm.run(false)).toBe(false)
  })

  it.each([false, true])('separates a VM that goes to a customer (after a restart of the service: %s)', async isNew => {
    const ksm = createKsm(t.core, driver)
    const [, sold] = [await start('own'), await start('sold')]
    usedPercent = 95
    expect(await rounds(ksm)).toEqual({ isRunning: true, savedMiB: 200 })
    await giveToCustomer(sold)
    const next = isNew ? createKsm(t.core, driver) : ksm
    vi.spyOn(driver, 'setMergeable').mockRejectedValueOnce(new Error('QEMU is busy'))
    await expect(next.run(true)).rejects.toThrow('busy')
    expect((await driver.ksm()).isRunning).toBe(false)
    expect(await rounds(next)).toEqual({ isRunning: true, savedMiB: 100 })
  })

  it("does not run beside a customer's VM that an earlier version has started", async () => {
    const ksm = createKsm(t.core, driver)
    await start('own')
    exposed = ['own', 'theirs']
    usedPercent = 95
    expect((await rounds(ksm)).isRunning).toBe(true)
    await giveToCustomer(await start('theirs'))
    expect((await rounds(ksm)).isRunning).toBe(false)
    expect(ksm.state.blockedBy).toEqual(['theirs'])
  })
})

describe('balloons', () => {
  const ON = { limitPercent: 200, ksm: false, ballooning: true }
  const sizesAfter = async (balloons: ReturnType<typeof createBalloons>, ids: string[], settings = ON) => {
    for (let round = 0; round < 20; round++) await balloons.run(settings)
    return await Promise.all(ids.map(async id => (await driver.balloon(id))?.inflatedMiB))
  }

  it('take memory down to each minimum while it is short, and give it back', async () => {
    const balloons = createBalloons(t.core, driver)
    const ids = [
      await start('plain'),
      await start('kept', { minMemoryMiB: 900 }),
      await start('huge', { hugePages: true }),
    ]
    expect(await sizesAfter(balloons, ids)).toEqual([0, 0, 0])
    usedPercent = 95
    expect(await sizesAfter(balloons, ids)).toEqual([500, 100, 0])
    usedPercent = 85
    expect(await sizesAfter(balloons, ids)).toEqual([500, 100, 0])
    usedPercent = 70
    expect(await sizesAfter(balloons, ids)).toEqual([0, 0, 0])
    const asked = vi.spyOn(driver, 'balloon')
    await balloons.run(ON)
    expect(asked).not.toHaveBeenCalled()
  })

  it('are emptied when ballooning is disabled, even if another host has inflated them', async () => {
    const id = await start('arrived')
    await driver.setBalloon(id, 400)
    usedPercent = 95
    const [balloons, off] = [createBalloons(t.core, driver), { ...ON, ballooning: false }]
    expect(await sizesAfter(balloons, [id], off)).toEqual([0])
    expect(await balloons.run(off)).toBe(false)
  })

  it('never ask for more than a guest can spare, and relieve one that runs short', () => {
    const guest = { memoryMiB: 10_000, minimumMiB: 1_000, inflatedMiB: 2_000 }
    const guests = [8_000, 1_400, 700, 300, undefined].map(usableMiB => ({ ...guest, usableMiB }))
    expect(planBalloons({ totalMiB: TOTAL_MIB, availableMiB: 0 }, guests)).toEqual([3_000, 2_200, 2_000, 1_000, 2_000])
  })
})
