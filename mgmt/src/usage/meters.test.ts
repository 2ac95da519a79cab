import { afterEach, beforeEach, expect, it } from 'vitest'
import { DEFAULT_PROJECT_ID as projectId } from '../core/api/project-id.ts'
import { openKind } from '../core/kinds/kind-store.ts'
import { OutcomeUnknownError, type Store } from '../core/store/store.ts'
import { volumeKind } from '../storage/storage.kind.ts'
import { type TestCore, testCore } from '../testing/core.ts'
import type { RunningVm } from '../vms/vm.port.ts'
import { openBooks } from './books.ts'
import { createMeters } from './meters.ts'
import { toCsv } from './usage.rules.ts'
import { Prices } from './usage.schema.ts'
import { createUsageService } from './usage.service.ts'

const START = Date.UTC(2099, 3)
let core: TestCore
let hours: number
const now = () => START + hours * 3_600_000
beforeEach(() => {
  core = testCore()
  hours = 0
})
afterEach(() => core.close())

const vm = (more = {}): RunningVm => ({
  id: 'web',
  projectId,
  cpus: 2,
  memoryMiB: 512,
  revision: 0,
  startedAt: START,
  ...more,
})
async function host(hostId: string, vms: RunningVm[] = [], store = core.store) {
  const meters = createMeters({ store, hostId }, () => vms, now)
  await meters.resume()
  return meters
}
const booked = async () => (await openBooks(core.store).read([])).get('2099-04')?.[0]?.quantities

it('follows a VM that grows and migrates', async () => {
  const [here, there]: [RunningVm[], RunningVm[]] = [[vm()], []]
  const hosts = [await host('alpha', here), await host('bravo', there)]
  for (const change of [() => here.fill(vm({ cpus: 4 })), () => there.push(...here.splice(0)), () => there.pop()]) {
    hours += 1
    change()
    for (const each of hosts) each.update()
  }
  hours = 9
  await Promise.all(hosts.map(each => each.bookCompute()))
  expect(await booked()).toMatchObject({ cpu: 10, memory: 1.5 })
})

it.each([true, false])('counts once after a commit with an unknown outcome (applied: %s)', async isApplied => {
  const commit: Store['commit'] = async (...all) => {
    if (hours > 1) return await core.store.commit(...all)
    if (isApplied) await core.store.commit(...all)
    throw new OutcomeUnknownError()
  }
  const alpha = await host('alpha', [vm()], { ...core.store, commit })
  hours = 1
  await expect(alpha.bookCompute()).rejects.toThrow()
  hours = 2
  await alpha.bookCompute()
  expect((await booked())?.cpu).toBe(4)
})

it('makes up for a crash, but not for a VM that has arrived from another host', async () => {
  const crashed = await host('alpha', [vm()])
  hours = 1
  await crashed.bookCompute()
  hours = 3
  await (await host('alpha', [vm(), vm({ id: 'arrived', revision: Number.MAX_SAFE_INTEGER })])).bookCompute()
  expect((await booked())?.cpu).toBe(6)
})

it('counts storage once, whichever hosts are left', async () => {
  const config = { poolId: core.hostId, sizeBytes: 10 * 2 ** 30, description: '' }
  await openKind(core, volumeKind).create({ name: 'data', config, phase: 'ready', hostId: core.hostId })
  const [alpha, bravo] = [await host('alpha'), await host('bravo')]
  hours = 15 * 24
  await Promise.all([alpha.bookAllocated(), bravo.bookAllocated()])
  hours = 30 * 24
  await bravo.bookAllocated()
  expect((await booked())?.storage).toBe(10)
})

it('keeps the cost of storage that is resized or deleted before it is booked', async () => {
  const volumes = openKind(core, volumeKind)
  const config = { poolId: core.hostId, sizeBytes: 720 * 2 ** 30, description: '' }
  const { id } = await volumes.create({ name: 'data', config, phase: 'ready', hostId: core.hostId })
  const [alpha, bravo] = [await host('alpha'), await host('bravo')]
  const changes = [
    async () => {},
    () => volumes.update(id, { config: { ...config, sizeBytes: 2 * config.sizeBytes } }),
    () => volumes.delete(id),
  ]
  for (const change of changes) {
    await change()
    await Promise.all([alpha.updateAllocated(), bravo.updateAllocated()])
    hours += 1
  }
  const shown = async () => (await alpha.accounts()).get('2099-04')?.[0]?.quantities.storage
  expect(await shown()).toBeCloseTo(3)
  await bravo.bookAllocated()
  expect((await booked())?.storage).toBeCloseTo(3)
  expect(await shown()).toBeCloseTo(3)
})

it('writes nothing on an empty host', async () => {
  const alpha = await host('alpha', [], { ...core.store, commit: () => expect.fail('a commit') })
  hours = 1
  await expect(alpha.bookCompute().then(alpha.bookAllocated)).resolves.toBeUndefined()
})

it('keeps the prices of past months, and names as text', async () => {
  const usage = createUsageService(core, await host('alpha', [vm()]), now)
  await usage.setPrices(Prices.parse({ cpu: 0.01, currency: 'eur' }), await usage.prices())
  hours = 30 * 24 + 1
  await usage.setPrices(Prices.parse({ cpu: 0.5025 }), await usage.prices())
  const rows = await usage.report({})
  expect(rows.map(row => `${row.month} ${row.total} ${row.currency}`)).toEqual(['2099-04 14.4 EUR', '2099-05 1.01 USD'])
  expect(await usage.report({ from: '2099-05' })).toHaveLength(1)
  expect(toCsv(rows.map(row => ({ ...row, projectName: '1e5' })))).toContain(
    `2099-04,"'1e5",${projectId},1440,14.40,360,`,
  )
})
