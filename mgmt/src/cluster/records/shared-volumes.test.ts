import { expect, test } from 'vitest'
import { openSqliteStore } from '../../core/store/sqlite.ts'
import { removeGoneHost, removeRecordsOf } from '../membership/removing.ts'
import { putsOf, readShared, recordsIn } from './shared-records.ts'
import { volumesToTakeBack, withoutKnownImages } from './shared-volumes.ts'

const record = (kind: string, id: string, config: object, more: object = {}) => ({
  kind,
  id,
  isUnique: true,
  value: { name: `name-${id}`, hostId: 'alpha', config, ...more },
})
const RECORDS = [
  record('pools', 'nas', { shared: true }, { hostId: 'bravo' }),
  record('pools', 'local', {}),
  record('volumes', 'on-nas', { poolId: 'nas', sizeBytes: 1 }, { owner: { kind: 'vms', id: 'web', name: 'web' } }),
  record('volumes', 'on-disk', { poolId: 'local' }),
  record('images', 'iso', { poolId: 'nas' }),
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
  expect(idsOf(left)).toEqual(['bravo', 'iso', 'nas', 'on-nas'])
  expect([removed, forwardedBy]).toEqual([
    ['local', 'on-disk', 'web'],
    ['iso', 'on-nas'],
  ])
  const volume = left.find(({ id }) => id === 'on-nas')
  expect(volume).toMatchObject({ isUnique: true })
  expect(volume?.value).toEqual({ name: 'name-on-nas', hostId: 'bravo', config: { poolId: 'nas', sizeBytes: 1 } })
})

test('a leaving host takes them along', async () => {
  expect((await after()).left.map(({ id }) => id).sort()).toEqual(['bravo', 'nas'])
})

test('a returning host takes its volumes back, unless a VM uses them', () => {
  const theirs = [record('volumes', 'on-nas', { poolId: 'nas' }, { hostId: 'bravo' })]
  expect(volumesToTakeBack(RECORDS, theirs)).toEqual(theirs)
  expect(volumesToTakeBack([], theirs)).toEqual([])
  const user = record('vms', 'mail', { disks: [{ volumeId: 'on-nas' }] }, { hostId: 'bravo' })
  expect(() => volumesToTakeBack(RECORDS, [...theirs, user])).toThrow('"name-mail" in the cluster uses the volume')
  const image = { key: '/limiquantix/v1/images/iso', value: {}, revision: 1, createRevision: 1 }
  expect(withoutKnownImages(RECORDS, [image]).map(({ id }) => id)).not.toContain('iso')
})
