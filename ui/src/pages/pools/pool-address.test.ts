import { expect, it } from 'vitest'
import type { Pool, PoolSource } from '../../../../mgmt/api-types.ts'
import { addressChange, addressOf } from './pool-address.ts'

const poolOn = (source: PoolSource) => ({ config: { source } }) as Pool

it('only what was changed is sent', () => {
  const nfs = poolOn({ type: 'nfs', server: 'nas', path: '/srv', version: '3' })
  expect(addressChange(nfs, addressOf(nfs))).toEqual({})
  const source = { type: 'nfs', server: '10.0.0.7', path: '/srv', version: '3' }
  expect(addressChange(nfs, { type: 'nfs', server: '10.0.0.7', path: '/srv' })).toEqual({ source })
  expect(addressChange(nfs, { type: 'nfs', server: '', path: '/srv' })).toHaveProperty('problem')

  const ceph = poolOn({ type: 'ceph', monitors: ['a', 'b'], user: 'u', pool: 'p' })
  expect(addressChange(ceph, addressOf(ceph))).toEqual({})
  expect(addressChange(ceph, { type: 'ceph', monitors: 'a b,c', key: 'k' })).toEqual({
    source: { type: 'ceph', monitors: ['a', 'b', 'c'], user: 'u', pool: 'p' },
    key: 'k',
  })
  expect(addressOf(poolOn({ type: 'ceph', disks: ['x'] }))).toBeNull()
})
