import { concerns, type LocatedVm, placeOf, type Rule } from '../affinity/affinity.rules.ts'

/** A score for violations of affinity rules, which each migration changes by a known amount. Pure. */

/** A "must" rule outweighs any number of "should" rules. */
const weightOf = ({ config }: Rule): number => (config.strength === 'must' ? 1_000 : 1)

const costOf = ({ config }: Rule, perPlace: ReadonlyMap<string, number>): number => {
  const counts = [...perPlace]
  const total = counts.reduce((sum, [, count]) => sum + count, 0)
  switch (config.type) {
    case 'apart':
      return counts.reduce((sum, [, count]) => sum + Math.max(0, count - 1), 0)
    case 'together':
      return total - Math.max(0, ...counts.map(([, count]) => count))
    case 'hosts':
      return counts.reduce((sum, [id, count]) => (config.hostIds.includes(id) ? sum : sum + count), 0)
  }
}

export interface Violations {
  total(): number
  /** The change in the score if a VM is migrated; negative is an improvement. */
  change(vm: LocatedVm, hostId: string): number
  /** The first rule whose violation a migration reduces. */
  helped(vm: LocatedVm, hostId: string): Rule | undefined
  /** Records that a VM was migrated. */
  move(vm: LocatedVm, hostId: string): void
}

/** `vms` are the running VMs. */
export function violationsOf(rules: readonly Rule[], vms: readonly LocatedVm[]): Violations {
  const groups = rules
    .filter(({ config }) => config.enabled)
    .map(rule => {
      const members = vms.filter(vm => concerns(rule, vm))
      const perPlace = new Map<string, number>()
      for (const place of members.map(({ hostId }) => placeOf(rule, hostId)))
        perPlace.set(place, (perPlace.get(place) ?? 0) + 1)
      return { rule, ids: new Set(members.map(({ id }) => id)), perPlace }
    })
  const moved = (rule: Rule, perPlace: ReadonlyMap<string, number>, fromId: string, toId: string) => {
    const [from, to] = [placeOf(rule, fromId), placeOf(rule, toId)]
    const next = new Map(perPlace).set(from, (perPlace.get(from) ?? 0) - 1)
    return next.set(to, (next.get(to) ?? 0) + 1)
  }
  const changes = ({ id, hostId: from }: LocatedVm, to: string) =>
    from === to
      ? []
      : groups
          .filter(({ ids }) => ids.has(id))
          .map(({ rule, perPlace }) => ({
            rule,
            change: weightOf(rule) * (costOf(rule, moved(rule, perPlace, from, to)) - costOf(rule, perPlace)),
          }))
  return {
    total: () => groups.reduce((sum, { rule, perPlace }) => sum + weightOf(rule) * costOf(rule, perPlace), 0),
    change: (vm, hostId) => changes(vm, hostId).reduce((sum, { change }) => sum + change, 0),
    helped: (vm, hostId) =>
      changes(vm, hostId)
        .toSorted((a, b) => a.change - b.change)
        .find(({ change }) => change < 0)?.rule,
    move(vm, hostId) {
      if (vm.hostId === hostId) return
      for (const group of groups)
        if (group.ids.has(vm.id)) group.perPlace = moved(group.rule, group.perPlace, vm.hostId, hostId)
    },
  }
}
