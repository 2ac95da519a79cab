import { expect, it } from 'vitest'
import { AUDIT_MS } from '../../../storage/tracking/checkpoint.rules.ts'
import { baseOf, decodePosition, REASONS, snapshotUse } from './cycle.rules.ts'

const stored = { id: 'replication', name: 'b', backupId: '', sizes: {}, auditedAt: new Date(0).toISOString() }
const baseFor = (position: string, now = 0, mayAudit = true) =>
  baseOf(stored, decodePosition(position), { generationId: undefined, now, mayAudit })

it('bitmaps are used only for a target that has their checkpoint, or a successor of it', () => {
  for (const position of ['b_a_1', 'c_b_1']) expect(baseFor(position)).toEqual({ since: stored })
  for (const position of ['a__1', 'c__1', 'd_c_1']) expect(baseFor(position)).toEqual({ reason: REASONS.otherState })
})

it('everything is compared after a month, unless that has to wait', () => {
  expect(baseFor('b_a_1', AUDIT_MS + 1, false)).toEqual({ since: stored })
  expect(baseFor('b_a_1', AUDIT_MS + 1)).toEqual({ reason: REASONS.audit })
})

it('ordinary cycles take no snapshots, and none are compared for a target that is ahead', () => {
  const ordinary = { hasBitmaps: true, isAtBase: true, sinceRequestMs: Number.POSITIVE_INFINITY }
  expect(snapshotUse(ordinary)).toBe('none')
  expect(snapshotUse({ ...ordinary, sinceRequestMs: 60_000 })).toBe('take')
  expect(snapshotUse({ ...ordinary, hasBitmaps: false })).toBe('compare')
  expect(snapshotUse({ ...ordinary, hasBitmaps: false, isAtBase: false })).toBe('take')
})
