import type { InProject } from '../../core/api/project-id.ts'
import { nameSome } from '../../core/lib/name-some.ts'
import { isSelectedByTag } from '../../model/projects/tag-projects.rules.ts'
import { isSameZone } from '../zones/zone.rules.ts'
import type { PlacementRuleConfig, PlacementRuleProblem } from './affinity.schema.ts'

/** Evaluates affinity rules for VMs and hosts. Pure. */

export interface Rule {
  readonly id: string
  readonly name: string
  readonly config: PlacementRuleConfig
  /** For a rule with the scope `zone`: the zones by host id. */
  readonly zoneByHost?: ReadonlyMap<string, string>
}

/** A stored rule as it applies while the hosts have these zones. */
export function withZones(rule: Rule, zoneByHost: ReadonlyMap<string, string>): Rule {
  const { type, scope, zones = [], hostIds } = rule.config
  if (type !== 'hosts') return scope === 'zone' ? { ...rule, zoneByHost } : rule
  const inZones = [...zoneByHost].flatMap(([id, zone]) => (zones.some(each => isSameZone(each, zone)) ? [id] : []))
  return { ...rule, config: { ...rule.config, hostIds: [...new Set([...hostIds, ...inZones])] } }
}

/** What a rule keeps VMs apart or together in: a host, or its zone. A host without a zone counts as one of its own. */
export const placeOf = ({ zoneByHost }: Rule, hostId: string): string => zoneByHost?.get(hostId) ?? hostId

/** A VM with the host that it is on. */
export interface LocatedVm extends InProject {
  readonly id: string
  readonly name: string
  readonly tags: readonly string[]
  readonly hostId: string
  /** Also false while its host is not responding. */
  readonly isOn: boolean
  /** The VM is being migrated to another host, for which there is a second entry. */
  readonly isLeaving?: boolean
}

/** A VM to be placed. A new one has neither an id nor a host. */
export type Candidate = Pick<LocatedVm, 'tags' | 'projectId'> & {
  readonly id?: string | undefined
  readonly hostId?: string
}

export const concerns = ({ config }: Pick<Rule, 'config'>, vm: Candidate): boolean =>
  config.enabled && ((vm.id !== undefined && config.vmIds.includes(vm.id)) || isSelectedByTag(config, vm, vm.tags))

/** How well a host satisfies the rules of a VM. */
export interface Verdict {
  /** The rule that forbids it, as text that follows the name of the host. */
  readonly refusal?: string
  /** Rules that would be violated now. */
  readonly broken: number
  /** Rules that would be violated once powered-off VMs start. */
  readonly later: number
}

/**
 * Why a VM does not belong on a host, as text that follows its name; `isNow` when the violation does not depend on
 * another VM starting.
 */
function breach(
  rule: Rule,
  vm: Candidate,
  hostId: string,
  peers: readonly LocatedVm[],
): { text: string; isNow: boolean } | undefined {
  const { name, config } = rule
  if (config.type === 'hosts')
    return config.hostIds.includes(hostId) ? undefined : { text: `is not allowed by the rule "${name}"`, isNow: true }
  const isWith = (peer: LocatedVm, id = '') => placeOf(rule, peer.hostId) === placeOf(rule, id)
  const where = rule.zoneByHost?.has(hostId) ? ' in its zone' : ''
  const onFirst = peers.toSorted((a, b) => Number(b.isOn) - Number(a.isOn))
  if (config.type === 'apart') {
    const other = onFirst.find(peer => isWith(peer, hostId))
    return other && { text: `has "${other.name}"${where}, and the rule "${name}" keeps them apart`, isNow: other.isOn }
  }
  // The VMs on its current host can be migrated after it.
  const others = onFirst.filter(peer => !peer.isLeaving && (isWith(peer, hostId) || !isWith(peer, vm.hostId)))
  const [first] = others
  if (first === undefined || others.some(peer => isWith(peer, hostId) && peer.isOn === first.isOn)) return undefined
  return {
    text: `does not have "${first.name}"${where}, and the rule "${name}" keeps them together`,
    isNow: first.isOn,
  }
}

/** The VMs on its host that a hard rule makes follow a VM to another one, and that their own rules forbid there. */
export function leftBehind(vm: Candidate, hostId: string, rules: readonly Rule[], vms: readonly LocatedVm[]): number {
  const ties = rules.filter(({ config }) => config.type === 'together' && config.strength === 'must')
  const isLeft = (rule: Rule) => vm.hostId !== undefined && placeOf(rule, vm.hostId) !== placeOf(rule, hostId)
  const binding = ties.filter(rule => concerns(rule, vm) && isLeft(rule))
  if (binding.length === 0) return 0
  const others = rules.filter(rule => !ties.includes(rule))
  return vms
    .filter(peer => peer.id !== vm.id && peer.hostId === vm.hostId && !peer.isLeaving)
    .filter(peer => binding.some(rule => concerns(rule, peer)))
    .filter(peer => judgeHost(peer, hostId, others, vms).refusal !== undefined).length
}

/** Evaluates the rules for a VM on this host. `vms` may contain the VM itself. */
export function judgeHost(vm: Candidate, hostId: string, rules: readonly Rule[], vms: readonly LocatedVm[]): Verdict {
  const breaches = rules.flatMap(rule => {
    if (!concerns(rule, vm)) return []
    const peers = rule.config.type === 'hosts' ? [] : vms.filter(peer => peer.id !== vm.id && concerns(rule, peer))
    const found = breach(rule, vm, hostId, peers)
    return found === undefined ? [] : [{ ...found, isMust: rule.config.strength === 'must' }]
  })
  const refusal = breaches.find(({ isMust, isNow }) => isMust && isNow)?.text
  const broken = breaches.filter(({ isNow }) => isNow).length
  return { ...(refusal !== undefined && { refusal }), broken, later: breaches.length - broken }
}

const namesOf = (vms: readonly LocatedVm[]): string => nameSome(vms.map(({ name }) => name).sort())

/** Rules that conflict for the same VMs. */
function contradictions(rule: Rule, rules: readonly Rule[], own: readonly LocatedVm[]): PlacementRuleProblem[] {
  return rules.flatMap(other => {
    const common = own.filter(vm => concerns(other, vm))
    const types = [rule.config.type, other.config.type]
    // VMs can be on different hosts of one zone.
    const [apart, together] = rule.config.type === 'apart' ? [rule, other] : [other, rule]
    const isOpposite =
      types.includes('apart') && types.includes('together')
        ? common.length > 1 && (apart.config.scope === 'zone' || together.config.scope !== 'zone')
        : types.every(type => type === 'hosts') &&
          common.length > 0 &&
          !other.config.hostIds.some(id => rule.config.hostIds.includes(id))
    if (!isOpposite) return []
    const reason = `The rule "${other.name}" requires the opposite for ${namesOf(common)}.`
    return [{ reason, advice: 'Change or delete one of the two rules.' }]
  })
}

/** How a rule is violated now, and what to do. `hosts` are the names of the members by id. */
export function problemsOf(
  rule: Rule,
  rules: readonly Rule[],
  vms: readonly LocatedVm[],
  hosts: ReadonlyMap<string, string>,
): PlacementRuleProblem[] {
  const { config } = rule
  if (!config.enabled) return []
  const own = vms.filter(vm => concerns(rule, vm))
  const places = [
    ...Map.groupBy(
      own.filter(({ isOn }) => isOn),
      ({ hostId }) => placeOf(rule, hostId),
    ),
  ]
  const names = new Map([...hosts].map(([id, name]) => [placeOf(rule, id), rule.zoneByHost?.get(id) ?? name]))
  const nameOf = (id: string) => names.get(id) ?? 'a removed host'
  const [noun, on] = config.scope === 'zone' ? ['zone', 'in'] : ['host', 'on']
  const found = contradictions(rule, rules, own)
  if (config.type === 'apart') {
    const isTooFew = own.filter(({ isOn }) => isOn).length > names.size
    const advice = isTooFew
      ? `The cluster has only ${names.size} ${noun}s. Add a ${noun}, or remove VMs from the rule.`
      : `Migrate them to different ${noun}s.`
    for (const [id, each] of places)
      if (each.length > 1) found.push({ reason: `${namesOf(each)} are ${on} the same ${noun}: ${nameOf(id)}.`, advice })
  }
  if (config.type === 'together' && places.length > 1) {
    const parts = places.map(([id, each]) => `${namesOf(each)} ${on} ${nameOf(id)}`).sort()
    found.push({
      reason: `They are ${on} different ${noun}s: ${parts.join('; ')}.`,
      advice: `Migrate them to the same ${noun}.`,
    })
  }
  if (config.type === 'hosts') {
    const allowed = config.hostIds.flatMap(id => hosts.get(id) ?? []).sort()
    if (allowed.length === 0)
      return [...found, { reason: 'None of its hosts is in the cluster.', advice: 'Choose other hosts for it.' }]
    const advice = `Migrate to ${allowed.join(' or ')}.`
    for (const [id, each] of places)
      if (!config.hostIds.includes(id))
        found.push({ reason: `${namesOf(each)} ${each.length > 1 ? 'are' : 'is'} on ${nameOf(id)}.`, advice })
  }
  return found
}
