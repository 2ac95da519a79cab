import { expect, it } from 'vitest'
import { staleSnapshotProblems } from '../../monitoring/alerts/vm-health.rules.ts'
import type { VolumeLayer } from '../../storage/volumes/layer.port.ts'
import { costIn, STALE, staleness } from './snapshot-cost.rules.ts'

const file = (path: string) => ({ path, format: 'qcow2' }) as const
const layer = (path: string, allocatedBytes: number, base?: string, volumeId = 'own'): VolumeLayer => ({
  ...file(path),
  volumeId,
  allocatedBytes,
  base: base ? file(base) : undefined,
})

it('a snapshot costs what has been written since, all of itself as a branch, and nothing under a linked clone', () => {
  const snapshot = { disks: [{ volumeId: 'own', file: file('base') }] }
  const [base, overlay] = [layer('base', 100), layer('overlay', 7, 'base')]
  expect(costIn([base, overlay], snapshot)).toBe(7)
  expect(costIn([base], snapshot)).toBe(100)
  expect(costIn([base, overlay, layer('clone', 9, 'base', 'other')], snapshot)).toBe(0)
})

it('the alert names snapshots that are both old and large, and those that are overdue', () => {
  const now = Date.parse('2027-01-20T00:00:00Z')
  const judge = (day: string, costBytes: number, config = {}) =>
    staleness({ createdAt: `2027-01-${day}T00:00:00Z`, config: { scheduled: false, ...config } }, costBytes, now)
  const large = STALE.bytes
  expect([judge('15', large), judge('01', large - 1), judge('01', large, { scheduled: true })]).toEqual([
    undefined,
    undefined,
    undefined,
  ])
  expect(judge('01', large, { expiresAt: '2027-03-01T00:00:00Z' })).toBeUndefined()
  expect(judge('01', 0, { expiresAt: '2027-01-02T00:00:00Z' })).toMatchObject({ isOverdue: true })
  const stale = {
    ...(judge('01', large) ?? expect.fail()),
    vm: { id: '1', name: 'db' },
    name: 'update',
    costBytes: large,
  }
  expect(staleSnapshotProblems([stale])).toMatchObject([
    { title: 'db has an old snapshot', message: expect.stringContaining('"update" is 19 days old') },
  ])
})
