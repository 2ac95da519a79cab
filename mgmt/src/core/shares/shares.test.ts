import { expect, it } from 'vitest'
import { type Consumer, type ConsumerNamed, requireStoredShare, SYSTEM, surplusOf } from './share.rules.ts'
import { createShares, type Shares } from './shares.ts'

const member = (user: string, ...projectIds: string[]): Consumer => ({ user, projectIds, isAdministrator: false })
const LIMITS = { total: 40, reserve: 8, perProject: 8, perUser: 5 }

/** Takes slots until it is refused, and returns how many it got. */
function exhaust(shares: Shares, consumer: Consumer): number {
  let count = 0
  while (shares.take(consumer) !== undefined) count += 1
  return count
}

it('limits a user, and the users of a project together', () => {
  const shares = createShares(LIMITS)
  expect(exhaust(shares, member('ana', 'acme'))).toBe(5)
  expect(exhaust(shares, member('al', 'acme'))).toBe(3)
  expect(exhaust(shares, member('consultant', 'acme', 'zenith'))).toBe(5)
  expect(exhaust(shares, member('operator'))).toBe(8)
})

it('leaves some for the next project, and the reserve for administrators', () => {
  const shares = createShares(LIMITS)
  const taken = [...'abcdefghij'].map(name => exhaust(shares, member(name, name)))
  expect(taken).toEqual([5, 5, 5, 5, 5, 4, 2, 1, 0, 0])
  expect(exhaust(shares, SYSTEM)).toBe(8)
})

it('frees a slot once, however often it is released', () => {
  const shares = createShares({ ...LIMITS, perUser: 2 })
  const ana = member('ana', 'acme')
  const release = shares.take(ana)
  shares.take(ana)
  release?.()
  release?.()
  expect(exhaust(shares, ana)).toBe(1)
})

it('evicts the oldest slots of the user, then of the heaviest user in the project, then in the heaviest project', () => {
  const shares = createShares({ total: 12, reserve: 3, perProject: 6, perUser: 4 })
  const evicted: string[] = []
  const add = (consumer: Consumer, count: number, weight = 1) => {
    for (let index = 1; index <= count; index++)
      shares.add(consumer, { weight, evict: () => evicted.push(`${consumer.user} ${index}`) })
    return evicted.splice(0)
  }
  expect(add(SYSTEM, 5)).toEqual([])
  expect(add(member('ana', 'acme'), 5)).toEqual(['ana 1'])
  expect(add(member('al', 'acme'), 3)).toEqual(['ana 2'])
  expect(add(member('zoe', 'zenith'), 1, 3)).toEqual(['ana 3', 'al 1'])
})

it('shortens a history at the expense of the project that has flooded it', () => {
  const consumerNamed: ConsumerNamed = name => (name === 'admin' ? SYSTEM : member(name, name.slice(0, 1)))
  const surplus = (counts: Record<string, number>) =>
    Object.fromEntries(
      surplusOf(
        Object.entries(counts).map(([name, count]) => ({ name, count })),
        consumerNamed,
        100,
      ),
    )
  expect(surplus({ admin: 50, ana: 25, zoe: 25 })).toEqual({})
  expect(surplus({ admin: 40, ana: 30, al: 30, zoe: 20 })).toEqual({ ana: 10, al: 10 })
  expect(surplus({ admin: 500, zoe: 20 })).toEqual({ admin: 420 })
})

it('lets projects share a limit of stored resources, apart from the default project', () => {
  const existing: { projectId?: string | undefined }[] = []
  const fill = (projectId?: string) => {
    const before = existing.length
    expect(() => {
      for (let index = 0; index < 100; index++) {
        requireStoredShare(existing, { projectId }, { max: 20, noun: 'folder', advice: 'Delete some.' })
        existing.push({ projectId })
      }
    }).toThrow(/^The limit of \d+ folders has been reached in this project\. Delete some\.$/)
    return existing.length - before
  }
  expect(fill('acme')).toBe(10)
  expect(fill('zenith')).toBe(5)
  expect(fill()).toBe(20)
})
