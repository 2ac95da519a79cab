import { afterEach, beforeEach, expect, it, vi } from 'vitest'
import { peeringUpkeep } from './peering.ts'

const cluster = vi.hoisted(() => ({ groups: [] as object[], reads: 0, markedDown: [] as string[][], isSilent: false }))

vi.mock('../../../system/ceph/daemons.ts', () => ({
  CONFIG: 'ceph.conf',
  runningOsds: async () => [0, 2],
}))
vi.mock('../../../system/ceph/groups.ts', () => ({
  async readGroups() {
    cluster.reads++
    if (cluster.isSilent) throw new Error('timed out')
    return { groups: cluster.groups }
  },
}))
vi.mock('../../../system/ceph/ceph.ts', () => ({
  command: async (_at: unknown, { ids }: { ids: string[] }) => cluster.markedDown.push(ids),
}))

let check: () => Promise<void>
/** As often as the upkeep runs. */
async function checkFor(seconds: number) {
  for (let passed = 0; passed < seconds; passed += 30) {
    await check()
    vi.advanceTimersByTime(30_000)
  }
}
const group = (id: string, state: string, ...osds: number[]) => ({ id, state, osds })

beforeEach(() => {
  vi.useFakeTimers()
  Object.assign(cluster, { groups: [], reads: 0, markedDown: [], isSilent: false })
  check = peeringUpkeep({ warn: () => {} })
})
afterEach(() => vi.useRealTimers())

it('marks an OSD down whose groups keep peering, and not again within five minutes', async () => {
  cluster.groups = [group('1.0', 'peering', 0, 1), group('1.1', 'activating+degraded', 0, 1), group('1.2', 'active', 2)]
  await checkFor(90)
  expect(cluster.markedDown).toEqual([])
  await checkFor(300)
  expect(cluster.markedDown).toEqual([['0']])
  await checkFor(120)
  expect(cluster.markedDown).toEqual([['0'], ['0']])
})

it('leaves the groups of other hosts, and those that wait for a missing disk, with one query a minute', async () => {
  cluster.groups = [group('1.0', 'peering', 1, 0), group('1.1', 'stale+peering', 0, 1), group('1.2', 'down', 2)]
  await checkFor(600)
  expect([cluster.markedDown, cluster.reads]).toEqual([[], 10])
})

it('begins to count again when a group has peered, has another primary, or could not be read', async () => {
  const interruptions = [{ groups: [] }, { groups: [group('1.0', 'peering', 2, 0)] }, { isSilent: true }]
  for (const interruption of interruptions) {
    Object.assign(cluster, { groups: [group('1.0', 'peering', 0, 1)], isSilent: false })
    await checkFor(90)
    Object.assign(cluster, interruption)
    await checkFor(60)
  }
  expect(cluster.markedDown).toEqual([])
})
