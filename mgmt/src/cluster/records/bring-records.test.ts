import { expect, it } from 'vitest'
import { putsOf } from '../../core/kinds/raw-records.ts'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import { recordKey } from '../../testing/keys.ts'
import { storedValue } from '../../testing/stored-values.ts'
import { bringRecords } from './bring-records.ts'

const record = (kind: string, id: string, name: string, config: object, hostId = 'alpha') => ({
  kind,
  id,
  isUnique: true,
  value: storedValue(kind, name, hostId, config),
})
const bridged = (id: string, vlan: number, hostId?: string) =>
  record('networks', id, `name-${id}`, { network: { type: 'bridged', description: '', vlan } }, hostId)
const vm = (...networkIds: string[]) =>
  record('vms', 'vm-1', 'web', {
    nics: networkIds.map((networkId, index) => ({ networkId, mac: `52:54:00:00:00:0${index}` })),
  })

it('a VM brings the bridged networks that the cluster lacks, and uses the existing ones', async () => {
  const cluster = openSqliteStore(':memory:')
  await cluster.commit(putsOf([vm('lan-1'), bridged('lan-1', 10, 'bravo')]))
  await bringRecords(cluster, { id: 'alpha', name: 'alpha' }, [
    vm('lan-1', 'lan-2'),
    ...[bridged('lan-1', 1), bridged('lan-2', 2), bridged('unused', 3)],
  ])
  const stored = async (kind: 'vms' | 'networks', id: string) => (await cluster.get(recordKey(kind, id)))?.value
  expect(await stored('vms', 'vm-1')).toEqual(vm('lan-1', 'lan-2').value)
  expect(await stored('networks', 'lan-1')).toEqual(bridged('lan-1', 10, 'bravo').value)
  expect(await stored('networks', 'lan-2')).toEqual(bridged('lan-2', 2).value)
  expect(await stored('networks', 'unused')).toBeUndefined()
  await cluster.close()
})
