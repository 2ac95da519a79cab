import { expect, it } from 'vitest'
import type { Pool } from '../../storage/storage.schema.ts'
import { lostPoolProblem } from './lost-pool.rules.ts'

it('says what the host sees, what still runs, and what to do next', () => {
  const config = { shared: true, source: { type: 'ceph', disks: ['sdb'] } }
  const pool = { id: 'p', name: 'mirror', config, state: { problem: 'Ceph is not responding.' } } as Pool
  const members = [
    { name: 'alpha', status: 'online' },
    { name: 'bravo', status: 'unreachable' },
  ] as const
  const vms = [...'abcdef'].map(name => ({ name, usesPool: name !== 'a' }))
  expect(lostPoolProblem({ id: 'h', name: 'alpha' }, pool, { members, vms }).message.split(/(?<=\.) /)).toEqual([
    'Ceph is not responding.',
    'There is no response from bravo.',
    'The disks of b, c, d and 2 more are stalled until it is back.',
    'The other VMs of this host keep running.',
    'Start or reconnect the missing hosts, which loses no data.',
    'Before you remove one, "Health and disks" shows what would be lost.',
  ])
})
