import { expect, it } from 'vitest'
import type { HostMirror } from '../../../../../mgmt/api-types.ts'
import { describeLoss, describeRebuild, diskLabel, rowsOf } from './mirror-labels.ts'

const first = { disk: '/dev/sda', model: 'SSD', serial: 'A', state: 'active' as const }
const second = { disk: '/dev/sdb', model: 'SSD', serial: 'B' }
const mirror = (changes: Partial<HostMirror>): HostMirror => ({
  state: 'degraded',
  sizeBytes: 1,
  neededBytes: 1,
  members: [first],
  missing: 1,
  lost: [],
  rebuild: null,
  candidates: [],
  taskId: null,
  ...changes,
})

it('names the missing disk, by its known properties', () => {
  expect(describeLoss(mirror({}))).toBe('The disk paired with /dev/sda (SSD, serial number A) is missing.')
  expect(describeLoss(mirror({ members: [] }))).toBe('A disk is missing.')
  expect(describeLoss(mirror({ lost: [second] }))).toBe('/dev/sdb (SSD, serial number B) is missing.')
  const failed = { ...second, serial: '', state: 'failed' as const }
  expect(describeLoss(mirror({ members: [first, failed], missing: 0 }))).toBe('/dev/sdb (SSD) has failed.')
  expect(diskLabel({ ...second, model: '', serial: '' })).toBe('/dev/sdb')
})

it('has a row for each disk, and for each missing one', () => {
  const labels = (changes: Partial<HostMirror>) =>
    rowsOf(mirror(changes)).map(({ disk, view }) => [disk?.disk, view.label])
  expect(labels({})).toEqual([
    ['/dev/sda', 'Active'],
    [undefined, 'Missing'],
  ])
  expect(labels({ lost: [second] })).toContainEqual(['/dev/sdb', 'Missing'])
  expect(labels({ missing: 0, members: [first, { ...second, state: 'rebuilding' }] })).toEqual([
    ['/dev/sda', 'Active'],
    ['/dev/sdb', 'Rebuilding'],
  ])
})

it('shows how long a rebuild takes when that is known', () => {
  const rebuild = { doneBytes: 1024 ** 3, totalBytes: 4 * 1024 ** 3, bytesPerSecond: 10 * 1024 ** 2 }
  expect(describeRebuild(rebuild)).toBe('25 %, 1 GiB of 4 GiB, 10 MiB/s, about 5 min 8 s left')
  expect(describeRebuild({ ...rebuild, bytesPerSecond: null })).toBe('25 %, 1 GiB of 4 GiB')
  expect(describeRebuild({ ...rebuild, bytesPerSecond: 0 })).toBe('25 %, 1 GiB of 4 GiB')
  expect(describeRebuild({ doneBytes: 0, totalBytes: 0, bytesPerSecond: null })).toBe('0 B of 0 B')
})
