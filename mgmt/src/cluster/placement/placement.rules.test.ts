import { describe, expect, it } from 'vitest'
import { type HostCapacity, type Needs, placeVm, type Strategy } from './placement.rules.ts'

const capacity = (name: string, change: Partial<HostCapacity> = {}): HostCapacity => ({
  id: `id-${name}`,
  name,
  problem: null,
  threads: 16,
  givenCpus: 0,
  memoryMiB: 65_536,
  givenMemoryMiB: 0,
  poolGiB: 1_000,
  freePoolGiB: 1_000,
  vms: 0,
  ...change,
})
const needs: Needs = { cpus: 2, cpuLevel: 0, memoryMiB: 4_096, diskGiB: 20, only: [] }

describe('placing a VM', () => {
  it.each<[string, Strategy, HostCapacity[], Partial<Needs>, string | undefined]>([
    ['spreads by memory', 'spread', [capacity('a', { givenMemoryMiB: 9_000 }), capacity('b')], {}, 'b'],
    ['packs', 'pack', [capacity('a', { givenMemoryMiB: 9_000 }), capacity('b')], {}, 'a'],
    ['spreads by CPUs', 'spread', [capacity('a', { givenCpus: 32 }), capacity('b')], {}, 'b'],
    ['spreads by storage', 'spread', [capacity('a', { freePoolGiB: 100 }), capacity('b')], {}, 'b'],
    [
      'ignores storage for VMs without disks',
      'pack',
      [capacity('a', { freePoolGiB: 0 }), capacity('b')],
      { diskGiB: 0 },
      'a',
    ],
    [
      'counts VMs that are off when nothing else differs',
      'spread',
      [capacity('a', { vms: 3 }), capacity('b')],
      {},
      'b',
    ],
    ['takes the first by name when nothing differs at all', 'spread', [capacity('b'), capacity('a')], {}, 'a'],
    ['takes the first by name when packing too', 'pack', [capacity('b'), capacity('a')], {}, 'a'],
    [
      'compares shares, not sizes',
      'spread',
      [capacity('a', { memoryMiB: 8_192 }), capacity('b', { givenMemoryMiB: 8_192 })],
      {},
      'b',
    ],
    [
      'leaves out who does not respond',
      'spread',
      [capacity('a', { problem: 'does not respond' }), capacity('b', { vms: 9 })],
      {},
      'b',
    ],
    [
      'leaves out who has too little memory',
      'pack',
      [capacity('a', { givenMemoryMiB: 61_000 }), capacity('b')],
      {},
      'b',
    ],
    ['keeps memory for the host itself', 'spread', [capacity('a', { memoryMiB: 4_600 })], {}, undefined],
    ['leaves out who has too little storage', 'pack', [capacity('a', { freePoolGiB: 19 }), capacity('b')], {}, 'b'],
    ['leaves out who has too few CPUs', 'pack', [capacity('a', { threads: 2 }), capacity('b')], { cpus: 12 }, 'b'],
    ['leaves out older processors', 'pack', [capacity('a', { cpuLevel: 2 }), capacity('b')], { cpuLevel: 3 }, 'b'],
    ['prefers a host that has the image', 'spread', [capacity('a', { copies: 1 }), capacity('b', { vms: 9 })], {}, 'b'],
    ['packs where the image is', 'pack', [capacity('a', { copies: 1, vms: 9 }), capacity('b')], {}, 'b'],
    [
      'copies the image to a host that is much less used',
      'spread',
      [capacity('a', { copies: 1 }), capacity('b', { givenMemoryMiB: 30_000 })],
      {},
      'a',
    ],
    [
      'goes where the network is',
      'spread',
      [capacity('a'), capacity('b', { vms: 9 })],
      { only: [{ hostId: 'id-b', what: 'it' }] },
      'b',
    ],
    [
      ...['cannot be in two places', 'spread' as const, [capacity('a'), capacity('b')]],
      ...[{ only: ['id-a', 'id-b'].map(hostId => ({ hostId, what: 'it' })) }, undefined],
    ] as [string, Strategy, HostCapacity[], Partial<Needs>, undefined],
    ['finds nothing without hosts', 'spread', [], {}, undefined],
  ])('%s', (_what, strategy, capacities, more, expected) => {
    expect(placeVm({ ...needs, ...more }, capacities, strategy).hostId).toBe(expected && `id-${expected}`)
  })

  it('explains the selection', () => {
    const text = (capacities: HostCapacity[], more: Partial<Needs> = {}, strategy: Strategy = 'spread') =>
      placeVm({ ...needs, ...more }, capacities, strategy)
    expect(text([capacity('a', { givenMemoryMiB: 9_000 }), capacity('b')])).toMatchObject({
      because: 'Placed on b, the least loaded of 2 suitable hosts: 63 GiB of memory and 1000 GiB of storage were free.',
    })
    expect(text([capacity('a'), capacity('b', { problem: 'does not respond' })])).toMatchObject({
      because: expect.stringContaining('the only suitable host'),
    })
    expect(text([capacity('a')], { only: [{ hostId: 'id-a', what: 'the image "debian"' }] })).toMatchObject({
      because: 'Placed on a, which has the image "debian".',
    })
  })

  it('explains why no host is suitable', () => {
    const capacities = [
      capacity('a', { givenMemoryMiB: 62_000 }),
      capacity('b', { problem: 'does not respond' }),
      capacity('c', { freePoolGiB: 3.5 }),
      capacity('d', { threads: 0 }),
      capacity('e', { cpuLevel: 2 }),
    ]
    expect(placeVm({ ...needs, cpuLevel: 3 }, capacities, 'spread')).toEqual({
      hostId: undefined,
      refusals: [
        'a has 2.4 GiB of memory free, but 4 GiB are needed',
        'b does not respond',
        'c has 3 GiB of storage free, but 20 GiB are needed',
        'd has only 0 CPU threads, too few for 2 vCPUs',
        'e has a processor with x86-64-v2, x86-64-v3 is needed',
      ],
    })
  })

  it('always selects a suitable host, and distributes evenly', () => {
    let seed = 42
    const random = (below: number) => {
      seed = (seed * 1_103_515_245 + 12_345) % 2 ** 31
      return seed % below
    }
    for (let round = 0; round < 2_000; round++) {
      const capacities = Array.from({ length: 1 + random(8) }, (_, index) =>
        capacity(`h${index}`, {
          problem: random(5) === 0 ? 'does not respond' : null,
          threads: 1 + random(64),
          memoryMiB: 4_096 * (1 + random(32)),
          givenMemoryMiB: 1_024 * random(64),
          freePoolGiB: random(1_000),
        }),
      )
      const wanted = { ...needs, memoryMiB: 512 * (1 + random(32)), diskGiB: random(200) }
      for (const strategy of ['spread', 'pack'] as const) {
        const { hostId } = placeVm(wanted, capacities, strategy)
        const fits = capacities.filter(
          each =>
            each.problem === null &&
            each.memoryMiB - 1_024 - each.givenMemoryMiB >= wanted.memoryMiB &&
            each.freePoolGiB >= wanted.diskGiB,
        )
        if (hostId === undefined) expect(fits).toEqual([])
        else expect(fits.map(({ id }) => id)).toContain(hostId)
      }
    }
    const given = new Map(['a', 'b', 'c'].map(name => [`id-${name}`, 0]))
    for (let count = 0; count < 30; count++) {
      const capacities = [...given].map(([id, vms]) => capacity(id.slice(3), { givenMemoryMiB: vms * 1_024, vms }))
      const { hostId = '' } = placeVm({ ...needs, memoryMiB: 1_024 }, capacities, 'spread')
      given.set(hostId, (given.get(hostId) ?? 0) + 1)
    }
    expect([...given.values()]).toEqual([10, 10, 10])
  })
})
