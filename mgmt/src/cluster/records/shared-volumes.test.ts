import { expect, test } from 'vitest'
import { putsOf, readShared, recordsIn } from '../../core/kinds/raw-records.ts'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import { storedValue } from '../../testing/stored-values.ts'
import { removeGoneHost, removeRecordsOf } from '../membership/removing.ts'
import { withoutKnownImages } from './shared-volumes.ts'

const NAS = '01890000-0000-7000-8000-0000000000a5'
const record = (kind: string, id: string, config: object, more: object = {}) => ({
  kind,
  id,
  isUnique: true,
  value: { ...storedValue(kind, `name-${id}`, 'alpha', config), ...more },
})
const RECORDS = [
  record('pools', NAS, { shared: true }, { hostId: 'bravo' }),
  record('pools', 'local', {}),
  record('volumes', 'on-nas', { poolId: NAS, sizeBytes: 1 }, { owner: { kind: 'vms', id: 'web', name: 'web' } }),
  record('volumes', 'on-disk', { poolId: 'local' }),
  record('images', 'iso', { poolId: NAS }),
  record('vms', 'web', { disks: [{ volumeId: 'on-nas' }], nics: [] }),
  ...['alpha', 'bravo'].map(id => ({ kind: 'members', id, isUnique: false, value: { name: id } })),
]

async function after(newOwnerId?: string) {
  const store = openSqliteStore(':memory:')
  await store.commit(putsOf(RECORDS))
  const gone = newOwnerId === undefined ? undefined : await removeGoneHost(store, 'alpha', newOwnerId)
  if (gone === undefined) await removeRecordsOf(store, 'alpha')
  const { entries } = await readShared(store)
  await store.close()
  const idsOf = (records: readonly { id: string }[]) => records.map(({ id }) => id).sort()
  return {
    left: recordsIn(entries),
    removed: idsOf(gone?.removed ?? []),
    forwardedBy: idsOf(gone?.forwardedBy ?? []),
    idsOf,
  }
}

test('the volumes and images of a lost host in shared pools pass to another host, without VMs that use them', async () => {
  const { left, removed, forwardedBy, idsOf } = await after('bravo')
  expect(idsOf(left)).toEqual([NAS, 'bravo', 'iso', 'on-nas'])
  expect([removed, forwardedBy]).toEqual([
    ['local', 'on-disk', 'web'],
    ['iso', 'on-nas'],
  ])
  const volume = left.find(({ id }) => id === 'on-nas')
  expect(volume).toMatchObject({ isUnique: true })
  expect(volume?.value).toEqual(storedValue('volumes', 'name-on-nas', 'bravo', { poolId: NAS }))
})

test('a leaving host takes them along', async () => {
  expect((await after()).left.map(({ id }) => id).sort()).toEqual([NAS, 'bravo'])
})

test('a host that joins again leaves its images to the cluster', () => {
  const image = { key: '/limiquantix/v1/images/iso', value: {}, revision: 1, createRevision: 1 }
  expect(withoutKnownImages(RECORDS, [image]).map(({ id }) => id)).not.toContain('iso')
})
