import { afterAll, describe, expect, it } from 'vitest'
import { paginate } from '../../core/api/page.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { testWorkers } from '../../testing/core.ts'
import { manyHosts } from '../../testing/many-hosts.ts'
import { followOthers } from './others.ts'

const [HOSTS, VMS, ROUNDS] = [64, 2_500, 100]

describe(`${VMS} VMs on ${HOSTS} hosts`, () => {
  const workers = testWorkers()
  afterAll(() => void workers.close())

  it('are listed from memory', async () => {
    const { peers, members, requests } = manyHosts(HOSTS, VMS)
    const log = { warn: () => {} } as never
    const core = { owns: () => false, log }
    const others = followOthers({
      core,
      members,
      peers,
      relay: () => {},
      withoutHost: {},
      isHeld: () => false,
      workers,
    })
    await expect.poll(async () => (await others.list('vms')).length, { timeout: 120_000 }).toBe(VMS)
    const before = requests()
    for (let round = 0; round < ROUNDS; round++) {
      const all = (await others.list('vms')) as unknown as Vm[]
      const page = paginate(all, { limit: 1_000 }, ({ id }) => id)
      expect([JSON.stringify(page).length > 500_000, page.total]).toEqual([true, VMS])
    }
    // Only the load is read again from time to time.
    expect(requests() - before).toBeLessThan((ROUNDS * HOSTS) / 10)
  }, 300_000)
})
