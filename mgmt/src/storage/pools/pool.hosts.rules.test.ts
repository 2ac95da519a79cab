import { expect, test } from 'vitest'
import type { Pool } from '../storage.schema.ts'
import { withAllHosts } from './pool.hosts.rules.ts'

const seenBy = (hostId: string, problem: string | null, id = 'nas'): Pool => {
  const status = problem === null ? 'online' : 'offline'
  const space = { capacityBytes: 1, usedBytes: 0, availableBytes: 1 }
  return {
    id,
    name: id,
    createdAt: '',
    updatedAt: '',
    config: { type: 'nfs', hostId: 'alpha', shared: true },
    state: {
      status,
      ...space,
      problem,
      alert: 'none',
      content: ['volumes'],
      default: false,
      hosts: [{ hostId, status, problem }],
    },
  }
}

test('a shared pool shows its state on each host, and another pool shows none', () => {
  const others = [seenBy('bravo', 'The server does not respond.'), seenBy('charlie', null, 'other')]
  const pool = withAllHosts(seenBy('alpha', null), others)
  expect(pool.state).toMatchObject({ status: 'online', problem: null })
  expect(new Map(pool.state.hosts?.map(host => [host.hostId, host.problem]))).toEqual(
    new Map([
      ['alpha', null],
      ['bravo', 'The server does not respond.'],
    ]),
  )
  const { hosts: _, ...state } = pool.state
  expect(withAllHosts({ ...pool, state }, others).state.hosts).toBeUndefined()
})
