import { expect, test } from 'vitest'
import { newId } from '../../../core/lib/id.ts'
import {
  baseTag,
  devicesToChange,
  firstTags,
  isEmptyChange,
  ownerTag,
  requireFormer,
  reviewGroup,
  whyCannotLeave,
} from './shared-disk.rules.ts'

const [alpha, bravo, charlie, poolId] = [newId(), newId(), newId(), newId()]
const NAMES = new Map([
  [alpha, 'alpha'],
  [bravo, 'bravo'],
  [charlie, 'charlie'],
])
const seenBy = (hostId: string, members: string[] = [], generation = 0) => ({
  hostId,
  generation,
  members: new Map(members.map(id => [id, NAMES.get(id) ?? ''])),
})
const tagOf = (id: string) => firstTags(poolId, id, NAMES.get(id) ?? '').at(-1) ?? ''
const created = firstTags(poolId, alpha, 'alpha')
const review = (tags: readonly string[], known: ReturnType<typeof seenBy>) => reviewGroup(tags, poolId, known)

test('a host that is named in the group adds the other members, and they do not add themselves', () => {
  expect(review(created, seenBy(alpha))).toEqual({ add: [], remove: [] })
  expect(review(created, seenBy(alpha, [alpha, bravo], 1))).toEqual({
    add: [tagOf(bravo), 'limiquantix.generation=1'],
    remove: [],
  })
  expect(review(created, seenBy(bravo, [alpha, bravo], 1))).toContain('being granted access')
})

test('a host that was removed from the cluster may change nothing any more', () => {
  const both = [...created, tagOf(bravo), 'limiquantix.generation=1']
  expect(review(both, seenBy(alpha, [alpha], 1))).toEqual({ add: [], remove: [tagOf(bravo)] })
  // On its own before the others have noticed, and after.
  expect(review(both, seenBy(bravo))).toContain('not in a cluster with this one: "alpha"')
  expect(review([...created, 'limiquantix.generation=1'], seenBy(bravo))).toContain('belongs to other hosts: "alpha"')
})

test('hosts without which the cluster was continued wait until they follow it', () => {
  const tags = [...created, tagOf(bravo), 'limiquantix.generation=2']
  const members = [alpha, bravo]
  expect(review(tags, seenBy(bravo, members, 1))).toContain('recovered the cluster without this host')
  expect(review(tags, seenBy(alpha, members, 2))).toEqual({ add: [], remove: [] })
  expect(review(tags, seenBy(alpha, members, 3))).toEqual({
    add: ['limiquantix.generation=3'],
    remove: ['limiquantix.generation=2'],
  })
  // The last host that is left works alone.
  const last = review([...created, 'limiquantix.generation=2'], seenBy(alpha))
  expect(typeof last === 'string' || isEmptyChange(last) || last.remove).toEqual(['limiquantix.generation=2'])
})

test('a host has devices for its own volumes and what they are built on', () => {
  const [own, theirs, moved] = [newId(), newId(), newId()]
  const owners = new Map([
    [own, alpha],
    [theirs, bravo],
    [moved, alpha],
  ])
  const volume = (id: string, changes: object) => ({
    name: `${id}.1.qcow2`,
    isActive: false,
    isOpen: false,
    tags: [],
    ...changes,
  })
  const volumes = [
    volume(own, { tags: [ownerTag(alpha), baseTag(`${theirs}.1.qcow2`)] }),
    volume(theirs, { isActive: true, tags: [ownerTag(bravo)] }),
    volume(moved, { isActive: true, tags: [ownerTag(bravo)] }),
    { name: 'backup', isActive: true, isOpen: false, tags: [] },
  ]
  const ownerOf = (id: string) => owners.get(id)
  expect(devicesToChange(volumes, alpha, ownerOf)).toEqual({
    activate: [`${own}.1.qcow2`],
    deactivate: [],
    take: [`${moved}.1.qcow2`],
  })
  expect(devicesToChange(volumes, charlie, ownerOf).deactivate).toEqual([`${theirs}.1.qcow2`, `${moved}.1.qcow2`])
})

test('a group of an earlier installation can be used again, unless other hosts still own it', () => {
  const group = { tags: created }
  expect(requireFormer('san', group, [alpha])).toBe(group)
  expect(() => requireFormer('san', group, [bravo])).toThrow('belongs to the host "alpha"')
  expect(() => requireFormer('san', { tags: ['limiquantix.pool=1'] }, [])).toThrow('cannot see a disk')
})

test('a host with volumes in the pool is told why it has to stay', () => {
  expect(whyCannotLeave('san', ['web'])).toContain('volumes there: "web". Migrate')
})
