import { expect, test } from 'vitest'
import { putsOf } from '../../core/kinds/raw-records.ts'
import type { RawRecord } from '../../core/kinds/scope.rules.ts'
import { storedValue } from '../../testing/stored-values.ts'
import { inventoryOf } from '../records/shared-records.ts'
import { recordPlan } from './join.plan.ts'

const record = (kind: string, id: string, name: string, config: object = {}) => ({
  kind,
  id,
  isUnique: true,
  value: storedValue(kind, name, 'any', config),
})
const volume = (poolId = 'nas') => record('volumes', 'disk', 'data', { poolId })
const vm = (id: string, name = id) => record('vms', id, name, { disks: [{ volumeId: 'disk' }] })

function plan(cluster: RawRecord[], records: RawRecord[]) {
  const entries = putsOf(cluster).map(put => ({ value: undefined, ...put, revision: 1, createRevision: 1 }))
  return recordPlan(inventoryOf(entries, 'b'), { id: 'b', name: 'bravo', records, isOff: () => true })
}

test.each([
  ['a VM', [vm('1', 'web'), volume()], [vm('1', 'shop'), volume()], 'VM "shop" on bravo has the same id as "web"'],
  ['a pool', [record('pools', '1', 'ssd')], [record('pools', '1', 'ssd')], 'pool "ssd" on bravo has the same id'],
  ['a copied volume', [volume()], [volume('local')], 'volume "data" on bravo has the same id'],
  ['a disk', [vm('web'), volume()], [vm('shop'), volume()], 'Both "shop" on bravo and "web" in the cluster'],
])('%s that both sides have is one obstacle, and is not renamed', (_, cluster, own, obstacle) => {
  expect(plan(cluster, own)).toMatchObject({ obstacles: [expect.stringContaining(obstacle)], changes: [] })
})

test('a shared volume goes to the side that uses it', () => {
  expect(plan([volume()], [vm('web'), volume()])).toMatchObject({ obstacles: [], records: [vm('web'), volume()] })
  expect(plan([vm('web'), volume()], [volume()])).toMatchObject({ obstacles: [], records: [] })
})

test('a shared pool that the host knows from its time as a member keeps its name', () => {
  const pool = (id: string) => record('pools', id, 'shared', { shared: true })
  expect(plan([pool('1')], [pool('1')])).toMatchObject({ obstacles: [], changes: [] })
  expect(plan([pool('1')], [pool('2')]).changes).toEqual([expect.stringContaining('renamed to "shared-bravo"')])
})
