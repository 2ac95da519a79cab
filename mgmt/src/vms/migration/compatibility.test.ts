import { expect, test } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import {
  incomingRecord,
  migrationRecord,
  StoredMigration,
  snapshotStateRecord,
} from '../../model/vms/migration.kind.ts'
import { decode, encode } from './compatibility.ts'

const [ALPHA, BRAVO] = [newId(), newId()]
const left = { variables: 'AAAA', tpm: 'BBBB', snapshots: [newId()] }
const copies = { [newId()]: { poolId: newId(), file: { path: '/a.qcow2', format: 'qcow2' }, sizeBytes: 1 } }
const from = 'alpha'

/** Every form in which release 6e324a39 writes the record. Do not adapt these to the code. */
test.each([
  ['sending', { hostId: ALPHA, from, start: false, left: {}, sentTo: BRAVO }],
  ['sending', { hostId: ALPHA, from, start: false, left, sentTo: BRAVO, copies }],
  ['resuming', { hostId: BRAVO, from, start: false, left, sentTo: BRAVO }],
  ['defining', { hostId: ALPHA, from, start: false, left }],
  ['defining', { hostId: BRAVO, from, start: true, left: {} }],
  ['defining', { hostId: BRAVO, from, start: true, afterFailure: true, left }],
  ['starting', { hostId: BRAVO, from, start: true }],
  ['starting', { hostId: BRAVO, from, start: true, afterFailure: true }],
])('a released record in the phase %s is read, and written the same way (%#)', (phase, released) => {
  const migration = decode(StoredMigration.parse(released))
  expect(migration.phase).toBe(phase)
  expect(encode(migration)).toStrictEqual(released)
})

test('the records keep their released keys', () => {
  expect([migrationRecord, snapshotStateRecord, incomingRecord].map(({ key }) => key)).toEqual([
    'settings/arriving-vm-',
    'settings/arriving-snapshot-',
    'settings/receiving-vm-',
  ])
})
