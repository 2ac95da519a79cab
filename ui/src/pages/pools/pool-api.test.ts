import { expect, it, onTestFinished, vi } from 'vitest'
import type { Pool } from '../../../../mgmt/api-types.ts'
import { poolApi } from './pool-api.ts'

it('disks are added through the host that contains them, whichever host serves the page', async () => {
  const fetched = vi.spyOn(globalThis, 'fetch').mockImplementation(async () => new Response('{}'))
  onTestFinished(() => fetched.mockRestore())
  const poolOf = (shared: boolean) => ({ id: 'p', config: { hostId: 'alpha', shared } }) as Pool
  await poolApi.addDisks(poolOf(true), 'alpha', { disks: ['sdb'] })
  await poolApi.addDisks(poolOf(true), 'bravo', { disks: ['sdb'] })
  await poolApi.addDisks(poolOf(false), 'alpha', { disks: ['sdb'] })
  expect(fetched.mock.calls.map(([url, options]) => `${options?.method} ${url}`)).toEqual([
    'POST /api/v1/hosts/alpha/pools/p/actions/add-disks',
    'POST /api/v1/hosts/bravo/pools/p/actions/add-disks',
    'POST /api/v1/pools/p/actions/add-disks',
  ])
})
