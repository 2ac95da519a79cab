import { expect, it } from 'vitest'
import { changeLabel } from './labels.ts'
import { visitAt } from './last-visit.ts'
import { boundsOf } from './periods.ts'

it('last night is the one that ends today, also before it has ended', () => {
  const night = { since: new Date(2026, 1, 28, 18).toISOString(), until: new Date(2026, 2, 1, 8).toISOString() }
  for (const hour of [3, 9, 23]) expect(boundsOf('night', new Date(2026, 2, 1, hour).getTime())).toEqual(night)
})

it('a visit ends after half an hour of absence', () => {
  const minutes = (count: number) => 1e12 + count * 60_000
  const first = visitAt(minutes(0), undefined)
  const again = visitAt(minutes(20), first)
  expect(again).toEqual({ previous: minutes(-24 * 60), seen: minutes(20), isFirst: true })
  expect(visitAt(minutes(51), again)).toEqual({ previous: minutes(20), seen: minutes(51), isFirst: false })
})

it.each([
  ['memoryMiB', '512', '1024', 'Memory (MiB): 512 → 1024'],
  ['folderId', null, 'Shop', 'Folder: Shop'],
  ['startOrder.delaySeconds', '5', null, 'Start order › delay seconds: 5 → none'],
  ['cpuHotplug', 'false', 'true', 'CPU hotplug: no → yes'],
])('describes a change of %s', (field, from, to, label) => {
  expect(changeLabel({ field, from, to, hidden: false })).toBe(label)
})
