import { describe, expect, it } from 'vitest'
import type { Rule } from '../affinity/affinity.rules.ts'
import type { PlacementRuleConfig } from '../affinity/affinity.schema.ts'
import {
  busyHosts,
  type LoadedHost,
  type LoadedVm,
  moveKey,
  type PlannedMove,
  planMoves,
  pressureOf,
  type Situation,
} from './balance.plan.ts'
import { violationsOf } from './violations.rules.ts'

const host = (id: string, more: Partial<LoadedHost> = {}): LoadedHost => ({
  id,
  name: id,
  threads: 16,
  memoryMiB: 65_536,
  cpuUse: 0.2,
  memoryUse: 2_000,
  givenMemoryMiB: 0,
  accepts: true,
  ...more,
})
const vm = (id: string, hostId: string, cpuUse: number, more: Partial<LoadedVm> = {}): LoadedVm => ({
  id,
  name: id,
  tags: [],
  hostId,
  isOn: true,
  cpus: 4,
  memoryMiB: 4_096,
  cpuUse,
  memoryUse: 2_000,
  isResting: false,
  isBusy: false,
  ...more,
})
const rule = (type: PlacementRuleConfig['type'], more: Partial<PlacementRuleConfig> = {}): Rule => ({
  id: type,
  name: `Rule ${type}`,
  config: { type, strength: 'should', enabled: true, vmIds: [], tags: ['web'], hostIds: [], ...more },
})
/** Hosts with the load of these VMs. */
const situation = (hosts: LoadedHost[], vms: LoadedVm[], more: Partial<Situation> = {}): Situation => ({
  vms,
  rules: [],
  threshold: 'clear',
  barred: new Set<string>(),
  most: 10,
  hosts: hosts.map(each => {
    const own = vms.filter(({ hostId }) => hostId === each.id)
    const sum = (of: (vm: LoadedVm) => number) => own.reduce((total, vm) => total + of(vm), 0)
    return {
      ...each,
      cpuUse: each.cpuUse + sum(({ cpuUse }) => cpuUse),
      memoryUse: each.memoryUse + sum(({ memoryUse }) => memoryUse),
      givenMemoryMiB: each.givenMemoryMiB + sum(({ memoryMiB }) => memoryMiB),
    }
  }),
  ...more,
})
/** The same VMs after these moves, with the same load. */
function after(before: Situation, moves: readonly PlannedMove[]): Situation {
  const bare = before.hosts.map(each => {
    const own = before.vms.filter(({ hostId }) => hostId === each.id)
    const sum = (of: (vm: LoadedVm) => number) => own.reduce((total, vm) => total + of(vm), 0)
    return {
      ...each,
      cpuUse: each.cpuUse - sum(({ cpuUse }) => cpuUse),
      memoryUse: each.memoryUse - sum(({ memoryUse }) => memoryUse),
      givenMemoryMiB: each.givenMemoryMiB - sum(({ memoryMiB }) => memoryMiB),
    }
  })
  const vms = before.vms.map(vm => ({ ...vm, hostId: moves.find(({ vmId }) => vmId === vm.id)?.toId ?? vm.hostId }))
  const { hosts: _, vms: __, ...others } = before
  return situation(bare, vms, others)
}
const short = (moves: readonly PlannedMove[]) => moves.map(({ vmId, toId }) => `${vmId} to ${toId}`)

describe('balancing', () => {
  const full = [vm('a', 'h1', 4), vm('b', 'h1', 4), vm('c', 'h1', 4)]

  it('keeps a recommendation while it helps, although a similar VM has become the better choice', () => {
    const recommended = new Set([moveKey('a', 'h2')])
    const plan = (load: number, more = {}) =>
      short(
        planMoves(situation([host('h1'), host('h2')], [vm('a', 'h1', load), ...full.slice(1)], { most: 1, ...more })),
      )
    expect(plan(3.9)).toEqual(['b to h2'])
    expect(plan(3.9, { recommended })).toEqual(['a to h2'])
    expect(plan(0.1, { recommended })).toEqual(['b to h2'])
  })

  it('moves one VM from a busy host, and says why', () => {
    expect(planMoves(situation([host('h1'), host('h2')], full))).toEqual([
      { vmId: 'a', fromId: 'h1', toId: 'h2', reason: 'h1 uses 76 % of its CPU, h2 1 %.' },
    ])
  })

  it('leaves hosts alone that are not busy, or equally busy', () => {
    expect(planMoves(situation([host('h1'), host('h2')], [vm('a', 'h1', 4), vm('b', 'h1', 3)]))).toEqual([])
    const even = [...full, ...['d', 'e', 'f'].map(id => vm(id, 'h2', 4))]
    expect(planMoves(situation([host('h1'), host('h2')], even))).toEqual([])
  })

  it('does not move the load from one host to the other', () => {
    expect(planMoves(situation([host('h1'), host('h2')], [vm('a', 'h1', 12)]))).toEqual([])
  })

  it('leaves out hosts that cannot take a VM, and VMs that moved recently', () => {
    const plan = (more: Partial<LoadedHost>, barred: string[] = [], vms = full) =>
      short(planMoves(situation([host('h1'), host('h2', more)], vms, { barred: new Set(barred) })))
    expect(plan({ accepts: false })).toEqual([])
    expect(plan({ givenMemoryMiB: 62_000 })).toEqual([])
    expect(plan({}, [moveKey('a', 'h2')])).toEqual(['b to h2'])
    expect(
      plan(
        {},
        [],
        full.map(each => ({ ...each, isResting: each.id !== 'c' })),
      ),
    ).toEqual(['c to h2'])
  })

  it('fulfils rules first, also with little load', () => {
    const web = [vm('w1', 'h1', 0.1, { tags: ['web'] }), vm('w2', 'h1', 0.1, { tags: ['web'] })]
    const hosts = [host('h1'), host('h2')]
    const [move] = planMoves(situation(hosts, web, { rules: [rule('apart')] }))
    expect(move).toMatchObject({ toId: 'h2', reason: 'This resolves a violation of the rule "Rule apart".' })
    const split = [web[0], { ...web[1], hostId: 'h2', isResting: true }] as LoadedVm[]
    expect(short(planMoves(situation(hosts, split, { rules: [rule('together')] })))).toEqual(['w1 to h2'])
    const leaving = web.map(each => ({ ...each, isBusy: each.id === 'w1' }))
    expect(planMoves(situation(hosts, leaving, { rules: [rule('apart')] }))).toEqual([])
    const only = rule('hosts', { hostIds: ['h2'], strength: 'must' })
    expect(short(planMoves(situation(hosts, web, { rules: [only] })))).toEqual(['w1 to h2', 'w2 to h2'])
    expect(planMoves(situation(hosts, web, { rules: [rule('together')] }))).toEqual([])
  })
})

/** Numbers from a seed, so that a failure can be repeated. */
function randomFrom(seed: number) {
  let state = seed
  const next = () => {
    state = (state * 1_103_515_245 + 12_345) % 2_147_483_648
    return state / 2_147_483_648
  }
  return { next, below: (most: number) => Math.floor(next() * most), maybe: (share: number) => next() < share }
}

function randomSituation(seed: number): Situation {
  const { next, below, maybe } = randomFrom(seed)
  const hosts = Array.from({ length: 2 + below(5) }, (_, index) =>
    host(`h${index}`, { threads: 8 << below(3), memoryMiB: 32_768 << below(3), accepts: !maybe(0.15) }),
  )
  const anyHost = () => hosts[below(hosts.length)]?.id ?? ''
  const tags = ['web', 'db', 'app']
  const vms = Array.from({ length: below(40) }, (_, index) => {
    const [cpus, memoryMiB] = [1 << below(4), 1_024 << below(4)]
    return vm(`v${index}`, maybe(0.5) ? 'h0' : anyHost(), cpus * next(), {
      cpus,
      memoryMiB,
      memoryUse: memoryMiB * next(),
      isResting: maybe(0.1),
      isBusy: maybe(0.05),
      tags: tags.filter(() => maybe(0.15)),
    })
  })
  const rules = tags
    .filter(() => maybe(0.6))
    .map(tag => {
      const type = (['apart', 'together', 'hosts'] as const)[below(3)] ?? 'apart'
      const strength = maybe(0.5) ? 'must' : 'should'
      return rule(type, { tags: [tag], strength, hostIds: type === 'hosts' ? [anyHost(), anyHost()] : [] })
    })
  const barred = vms.flatMap(({ id }) => hosts.flatMap(to => (maybe(0.2) ? [moveKey(id, to.id)] : [])))
  const threshold = (['full', 'clear', 'small'] as const)[below(3)] ?? 'clear'
  return situation(hosts, vms, { rules, threshold, barred: new Set(barred), most: 1 + below(8) })
}

/** The loads of the hosts, the highest first: each move that only concerns load makes this smaller. */
const loads = ({ hosts }: Situation) => hosts.map(pressureOf).sort((a, b) => b - a)
const compare = (a: number[], b: number[]) => {
  const index = a.findIndex((load, at) => Math.abs(load - (b[at] ?? 0)) > 1e-9)
  return index === -1 ? 0 : (a[index] ?? 0) - (b[index] ?? 0)
}

describe('in any cluster', () => {
  const SEEDS = Array.from({ length: 3_000 }, (_, index) => index + 1)

  it('only VMs that may move do, once, to hosts that can take them', () => {
    let count = 0
    for (const seed of SEEDS) {
      const before = randomSituation(seed)
      const moves = planMoves(before)
      count += moves.length
      expect(new Set(moves.map(({ vmId }) => vmId)).size, `seed ${seed}`).toBe(moves.length)
      expect(moves.length, `seed ${seed}`).toBeLessThanOrEqual(before.most)
      let now = before
      for (const move of moves) {
        const mover = before.vms.find(({ id }) => id === move.vmId)
        const to = now.hosts.find(({ id }) => id === move.toId)
        const isAllowed =
          to?.accepts &&
          !before.barred.has(moveKey(move.vmId, move.toId)) &&
          mover?.isResting === false &&
          !mover.isBusy
        expect([isAllowed, mover?.hostId], `seed ${seed}`).toEqual([true, move.fromId])
        const next = after(now, [move])
        const filled = next.hosts.find(({ id }) => id === move.toId)
        expect(filled?.givenMemoryMiB, `seed ${seed}`).toBeLessThanOrEqual((filled?.memoryMiB ?? 0) - 1_024)
        const rules = violationsOf(next.rules, next.vms).total() - violationsOf(now.rules, now.vms).total()
        expect(rules, `seed ${seed}: rules are not violated more`).toBeLessThanOrEqual(0)
        if (rules === 0) expect(compare(loads(next), loads(now)), `seed ${seed}: the load is more even`).toBeLessThan(0)
        now = next
      }
    }
    expect(count).toBeGreaterThan(SEEDS.length / 2)
  })

  it('planning comes to an end, and no VM returns while the load is the same', () => {
    for (const seed of SEEDS.slice(0, 1_000)) {
      let now = randomSituation(seed)
      const seen = new Set<string>()
      for (let round = 0; ; round++) {
        const places = now.vms.map(({ hostId }) => hostId).join()
        expect(seen.has(places), `seed ${seed}: the same places again`).toBe(false)
        seen.add(places)
        const moves = planMoves(now)
        if (moves.length === 0) break
        expect(round, `seed ${seed}: it comes to an end`).toBeLessThan(100)
        now = after(now, moves)
      }
    }
  })

  it('hosts that are evenly busy are left alone', () => {
    for (const seed of SEEDS.slice(0, 500)) {
      const now = { ...randomSituation(seed), rules: [] }
      if (busyHosts(now.hosts, now.threshold).length === 0) expect(planMoves(now), `seed ${seed}`).toEqual([])
    }
  })
})

it('a VM only leaves its zone for a rule, not for load', () => {
  const zoneByHost = new Map(Object.entries({ a: 'north', b: 'south', c: 'north' }))
  const hosts = [...zoneByHost].map(([id, zone]) => host(id, { zone }))
  const targets = (given: Situation) => planMoves(given).map(({ toId }) => toId)
  expect(targets(situation(hosts, [vm('one', 'a', 7), vm('two', 'a', 7)]))).toEqual(['c'])
  const web = ['a', 'c'].map(id => vm(`on-${id}`, id, 1, { tags: ['web'] }))
  expect(targets(situation(hosts, web, { rules: [{ ...rule('apart'), zoneByHost }] }))).toEqual(['b'])
})
