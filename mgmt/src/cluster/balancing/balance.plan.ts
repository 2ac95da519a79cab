import { type Charge, charged, fits, type MemoryAccount, spareMiB } from '../../host/memory/budget.rules.ts'
import { concerns, type LocatedVm, type Rule } from '../affinity/affinity.rules.ts'
import type { BalancingThreshold } from './balancing.schema.ts'
import { type Violations, violationsOf } from './violations.rules.ts'

/** Plans live migrations that balance the load. Pure and deterministic. */

/** A host with its measured load. */
export interface LoadedHost extends MemoryAccount {
  readonly id: string
  readonly name: string
  /** Load is only balanced within a zone. */
  readonly zone?: string | undefined
  readonly threads: number
  /** Threads that are busy. */
  readonly cpuUse: number
  readonly memoryUse: number
  /** False while no VM may be placed there. */
  readonly accepts: boolean
}

/** A running VM with its measured load. */
export interface LoadedVm extends LocatedVm, Charge {
  readonly cpus: number
  readonly cpuUse: number
  readonly memoryUse: number
  /** The VM was migrated or started recently, so it is not migrated now. */
  readonly isResting: boolean
  /** The VM is locked by a task, which may be migrating it. */
  readonly isBusy: boolean
}

export interface PlannedMove {
  readonly vmId: string
  readonly fromId: string
  readonly toId: string
  readonly reason: string
}

export interface Situation {
  readonly hosts: readonly LoadedHost[]
  readonly vms: readonly LoadedVm[]
  readonly rules: readonly Rule[]
  readonly threshold: BalancingThreshold
  /** Moves that are not possible, by `moveKey`. */
  readonly barred: ReadonlySet<string>
  /** Moves that users are being shown, by `moveKey`. */
  readonly recommended?: ReadonlySet<string>
  readonly most: number
}

export const moveKey = (vmId: string, hostId: string): string => `${vmId} ${hostId}`

/** `busy`: hosts below this load are left alone. `apart`: the minimum difference from the least busy host. */
const THRESHOLDS: Record<BalancingThreshold, { busy: number; apart: number }> = {
  full: { busy: 0.9, apart: 0.2 },
  clear: { busy: 0.5, apart: 0.3 },
  small: { busy: 0.3, apart: 0.15 },
}
/**
 * Hysteresis: VMs are migrated until the difference is this share of the threshold, so that small changes trigger
 * nothing.
 */
const GOAL = 0.8
/** The minimum gain of a migration for the busier of the two hosts. */
const GAIN = 0.04
/** A "should" rule does not justify filling a host beyond this. */
const FULL = 0.95
const CPUS_PER_THREAD = 4

type Load = Pick<LoadedHost, 'threads' | 'memoryMiB' | 'cpuUse' | 'memoryUse'>
const cpuOf = ({ cpuUse, threads }: Load) => cpuUse / Math.max(1, threads)
const memoryOf = ({ memoryUse, memoryMiB }: Load) => memoryUse / Math.max(1, memoryMiB)
/** How busy a host is, between 0 and 1, according to its scarcest resource. */
export const pressureOf = (load: Load): number => Math.max(cpuOf(load), memoryOf(load))

const withVm = (host: LoadedHost, vm: LoadedVm, sign: 1 | -1): LoadedHost => ({
  ...charged(host, [vm], sign),
  cpuUse: Math.max(0, host.cpuUse + sign * vm.cpuUse),
  memoryUse: Math.max(0, host.memoryUse + sign * vm.memoryUse),
})

const percent = (share: number) => `${Math.round(100 * share)} %`

/** The hosts that are too busy, the busiest first. `share` scales the threshold. */
export function busyHosts(
  hosts: readonly LoadedHost[],
  threshold: BalancingThreshold,
  share = 1,
): readonly LoadedHost[] {
  const { busy, apart } = THRESHOLDS[threshold]
  const leastBeside = (host: LoadedHost) =>
    Math.min(...hosts.filter(({ accepts, zone }) => accepts && zone === host.zone).map(pressureOf))
  return hosts
    .filter(host => pressureOf(host) >= busy && pressureOf(host) - leastBeside(host) >= share * apart)
    .toSorted((a, b) => pressureOf(b) - pressureOf(a) || (a.id < b.id ? -1 : 1))
}

interface Candidate {
  vm: LoadedVm
  to: LoadedHost
  /** The change in the violation score. */
  rules: number
  /** The load of the busier of the two hosts afterwards. */
  after: number
  /** The migration is recommended already, and does not overload its target. */
  isKept: boolean
}

/** The state while moves are planned. */
class Draft {
  readonly hosts: Map<string, LoadedHost>
  readonly vms: Map<string, LoadedVm>
  readonly violations: Violations
  /** Rules whose VMs may already be migrating. */
  readonly unsettled: ReadonlySet<Rule>
  readonly #barred: ReadonlySet<string>
  readonly #recommended: ReadonlySet<string>

  constructor({ hosts, vms, rules, barred, recommended = new Set() }: Situation) {
    const busy = vms.filter(({ isBusy }) => isBusy)
    this.unsettled = new Set(rules.filter(rule => busy.some(vm => concerns(rule, vm))))
    this.hosts = new Map(hosts.map(host => [host.id, host]))
    this.vms = new Map(vms.map(vm => [vm.id, vm]))
    this.violations = violationsOf(rules, vms)
    this.#barred = barred
    this.#recommended = recommended
  }

  /** The moves that a VM can make now. */
  *movesOf(vm: LoadedVm): Generator<Candidate> {
    const from = this.hosts.get(vm.hostId)
    if (from === undefined || vm.isResting || vm.isBusy) return
    for (const to of this.hosts.values()) {
      if (to.id === from.id || !to.accepts || !fits(to, vm) || vm.cpus > to.threads * CPUS_PER_THREAD) continue
      if (this.#barred.has(moveKey(vm.id, to.id))) continue
      const [filled, rules] = [withVm(to, vm, 1), this.violations.change(vm, to.id)]
      // Only an affinity rule is worth the alert of a host above its budget.
      if (spareMiB(filled) < 0 && rules >= 0) continue
      const after = Math.max(pressureOf(withVm(from, vm, -1)), pressureOf(filled))
      const isKept = this.#recommended.has(moveKey(vm.id, to.id)) && pressureOf(filled) <= FULL
      yield { vm, to, rules, after, isKept }
    }
  }

  carryOut({ vm, to }: Pick<Candidate, 'vm' | 'to'>): void {
    const from = this.hosts.get(vm.hostId)
    if (from !== undefined) this.hosts.set(from.id, withVm(from, vm, -1))
    this.hosts.set(to.id, withVm(this.hosts.get(to.id) ?? to, vm, 1))
    this.violations.move(vm, to.id)
    this.vms.set(vm.id, { ...vm, hostId: to.id, isResting: true })
  }
}

/**
 * Fewer violated rules first, then the most even load, then the least memory to copy. A recommendation that still helps
 * is kept: otherwise similar VMs would take turns with every measurement, while a user is about to apply one.
 */
const best = (moves: Iterable<Candidate>): Candidate | undefined =>
  [...moves].toSorted(
    (a, b) =>
      a.rules - b.rules ||
      Number(b.isKept) - Number(a.isKept) ||
      a.after - b.after ||
      a.vm.memoryMiB - b.vm.memoryMiB ||
      (moveKey(a.vm.id, a.to.id) < moveKey(b.vm.id, b.to.id) ? -1 : 1),
  )[0]

function nextForRules(draft: Draft): Candidate | undefined {
  if (draft.violations.total() === 0) return undefined
  const moves = [...draft.vms.values()].flatMap(vm => [...draft.movesOf(vm)])
  const isSettled = ({ vm, to }: Candidate) => {
    const rule = draft.violations.helped(vm, to.id)
    return rule !== undefined && !draft.unsettled.has(rule)
  }
  return best(moves.filter(move => (move.rules <= -1_000 || (move.rules < 0 && move.after <= FULL)) && isSettled(move)))
}

function nextForLoad(draft: Draft, threshold: BalancingThreshold, share: number): Candidate | undefined {
  for (const from of busyHosts([...draft.hosts.values()], threshold, share)) {
    const own = [...draft.vms.values()].filter(vm => vm.hostId === from.id)
    const before = pressureOf(from)
    const found = best(
      own
        .flatMap(vm => [...draft.movesOf(vm)])
        .filter(({ to, rules, after }) => to.zone === from.zone && rules <= 0 && after <= before - GAIN),
    )
    if (found !== undefined) return found
  }
  return undefined
}

function whyBusy(from: LoadedHost, to: LoadedHost): string {
  const [what, of] = cpuOf(from) >= memoryOf(from) ? ['CPU', cpuOf] : ['memory', memoryOf]
  return `${from.name} uses ${percent(of(from))} of its ${what}, ${to.name} ${percent(of(to))}.`
}

/**
 * Each migration reduces rule violations, or relieves the busier of two hosts without adding violations. Under constant
 * load this converges, so no VM is migrated back and forth.
 */
export function planMoves(situation: Situation): PlannedMove[] {
  const { threshold, most } = situation
  const draft = new Draft(situation)
  const moves: PlannedMove[] = []
  let isBegun = false
  while (moves.length < most) {
    const next = nextForRules(draft) ?? nextForLoad(draft, threshold, isBegun ? GOAL : 1)
    if (next === undefined) break
    const { vm, to } = next
    const from = draft.hosts.get(vm.hostId)
    const rule = draft.violations.helped(vm, to.id)
    if (from === undefined) break
    isBegun ||= rule === undefined
    const reason = rule === undefined ? whyBusy(from, to) : `This resolves a violation of the rule "${rule.name}".`
    moves.push({ vmId: vm.id, fromId: from.id, toId: to.id, reason })
    draft.carryOut(next)
  }
  return moves
}
