import { concerns, placeOf, type Rule } from '../../../cluster/affinity/affinity.rules.ts'
import type { VmMoveOptions } from '../migration.schema.ts'
import { copyTarget } from '../preview.ts'

interface Located {
  readonly id: string
  readonly name: string
  readonly hostId: string
  readonly projectId?: string | undefined
  readonly tags: readonly string[]
}

/**
 * Why evacuated VMs stay where they are when the host `homeId` exits maintenance mode, by VM: as sentences. Placement
 * refuses only what hard rules forbid, but a VM that was pinned elsewhere stays whatever the strength of the rule.
 */
export function whyNotReturn(
  homeId: string,
  origins: readonly { readonly vmId: string; readonly hostIds: readonly string[] }[],
  vms: readonly Located[],
  rules: readonly Rule[],
): Map<string, string> {
  const visited = new Map(origins.map(({ vmId, hostIds }) => [vmId, hostIds]))
  const away = vms.filter(({ id, hostId }) => visited.has(id) && hostId !== homeId)
  const reasons = new Map<string, string>()
  const staysAway = ({ id, hostId }: Located) => hostId !== homeId && (!visited.has(id) || reasons.has(id))
  /** A VM that is there already, or returns before this one. */
  const rivalOf = (vm: Located, rule: Rule) => {
    const returning = away.slice(0, away.indexOf(vm)).filter(({ id }) => !reasons.has(id))
    const there = vms.filter(other => other !== vm && placeOf(rule, other.hostId) === placeOf(rule, homeId))
    return [...there, ...returning].find(other => concerns(rule, other))
  }
  const reasonOf = (vm: Located): string | undefined => {
    if (!visited.get(vm.id)?.includes(vm.hostId)) return 'It has been migrated since.'
    for (const rule of rules.filter(each => concerns(each, vm))) {
      const { type, hostIds } = rule.config
      if (type === 'hosts' && !hostIds.includes(homeId)) return `The rule "${rule.name}" keeps it on other hosts.`
      const rival = type === 'apart' && rule.config.strength === 'must' ? rivalOf(vm, rule) : undefined
      if (rival !== undefined) return `The rule "${rule.name}" keeps it apart from "${rival.name}".`
      const place = placeOf(rule, vm.hostId)
      if (type !== 'together' || place === placeOf(rule, homeId)) continue
      const peer = vms.find(other => placeOf(rule, other.hostId) === place && concerns(rule, other) && staysAway(other))
      if (peer !== undefined) return `The rule "${rule.name}" keeps it with "${peer.name}".`
    }
    return undefined
  }
  // A VM that stays may keep others with it.
  for (let before = -1; before < reasons.size;) {
    before = reasons.size
    for (const vm of away) {
      const reason = reasons.get(vm.id) ?? reasonOf(vm)
      if (reason !== undefined) reasons.set(vm.id, reason)
    }
  }
  return reasons
}

/** How a VM returns, or why it does not. It is never shut down for that. `poolIds` had its local disks before. */
export function planReturn(
  { homeId, poolIds }: { readonly homeId: string; readonly poolIds: readonly string[] },
  options: VmMoveOptions,
): { poolId?: string } | { stays: string } | { problem: string } {
  const home = options.hosts.find(({ id }) => id === homeId)
  if (options.copies.length > 0 && poolIds.length === 0)
    return { stays: 'Its disks have been moved to local storage since.' }
  if (home === undefined) return { problem: 'Its host does not know this one.' }
  const problem = options.problem ?? options.liveProblem ?? home.problem ?? home.liveProblem
  if (problem !== null) return { problem }
  if (options.copies.length === 0) return {}
  const pools = options.pools.filter(({ id }) => poolIds.includes(id))
  const target = copyTarget({ ...options, hosts: [home], pools })
  return target ? { poolId: target.pool.id } : { problem: 'Its former pool is not available, or lacks free space.' }
}
