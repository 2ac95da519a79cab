import { expect, test } from 'vitest'
import { type MoveRequest, planMove } from './migration.plan.ts'

const plan = (request: Partial<MoveRequest>) =>
  planMove({ mode: 'live', start: false, volumeIds: ['os', 'data'], snapshotIds: [], needsImages: false, ...request })

test('a live migration on shared storage copies nothing', () => {
  expect(plan({ snapshotIds: ['before'] })).toEqual({
    steps: [
      { kind: 'release', volumeIds: ['os', 'data'] },
      { kind: 'migrateLive' },
      { kind: 'cleanUpSource', snapshotIds: ['before'] },
      { kind: 'awaitTarget' },
    ],
    transfers: [],
  })
})

test('a local disk is mirrored to the target host, and deleted here only after the handover', () => {
  expect(plan({ needsImages: true, copy: { volumeIds: ['os'], poolId: 'local', isOnTarget: true } })).toEqual({
    steps: [
      { kind: 'copyImages' },
      { kind: 'transferDisk', volumeId: 'os', poolId: 'local', isMirror: true },
      { kind: 'release', volumeIds: ['data'] },
      { kind: 'migrateLive' },
      { kind: 'cleanUpSource', snapshotIds: [] },
      { kind: 'awaitTarget' },
      { kind: 'deleteOldDisks' },
    ],
    transfers: ['os'],
  })
})

test('a VM that is restarted is shut down before its disks are moved, and starts on the target host', () => {
  expect(plan({ mode: 'restart', copy: { volumeIds: ['os'], poolId: 'nas', isOnTarget: false } })).toEqual({
    steps: [
      { kind: 'shutDown' },
      { kind: 'moveDisk', volumeId: 'os', poolId: 'nas' },
      { kind: 'release', volumeIds: ['os', 'data'] },
      { kind: 'migrateOffline', start: true },
      { kind: 'cleanUpSource', snapshotIds: [] },
      { kind: 'awaitTarget' },
    ],
    transfers: [],
  })
})

test.each([false, true])('the disks of a VM that is off are copied in full; start: %s', start => {
  const { steps } = plan({ mode: 'offline', start, copy: { volumeIds: ['os'], poolId: 'local', isOnTarget: true } })
  expect(steps).toContainEqual({ kind: 'transferDisk', volumeId: 'os', poolId: 'local', isMirror: false })
  expect(steps).toContainEqual({ kind: 'migrateOffline', start })
})
