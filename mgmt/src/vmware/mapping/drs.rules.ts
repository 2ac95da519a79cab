import { RULE_LIMITS } from '../../cluster/affinity/affinity.schema.ts'
import { listed } from '../../vms/import/source.rules.ts'
import type { InventoryRule } from '../inventory.schema.ts'
import { labelFrom } from './groups.rules.ts'
import { choicesByRef, chosenFrom, type MappingInput, usableName, withId } from './mapping.rules.ts'
import type { MappedRule, VmwareMapping } from './mapping.schema.ts'

const KINDS: Record<InventoryRule['kind'], string> = {
  together: 'Keep VMs together',
  apart: 'Separate VMs',
  'on-hosts': 'Run on',
  'not-on-hosts': 'Do not run on',
  other: 'Another kind of rule',
}

const isHostRule = ({ kind }: InventoryRule) => kind === 'on-hosts' || kind === 'not-on-hosts'

function whyUnsupported({ kind, vmRefs }: InventoryRule, hosts: number): string | undefined {
  if (kind === 'other') return 'There is no such affinity rule. For dependencies between VMs, set their start order.'
  if (hosts < 2) return 'Affinity rules need a cluster. Apply the mapping again when you have added a host.'
  if (vmRefs.length > RULE_LIMITS.vms) return `It has more than ${RULE_LIMITS.vms} VMs. Create a rule with a tag.`
  return undefined
}

/** The affinity rule for each DRS rule. It has an `entry` when nothing is left to choose. */
export function planRules(input: MappingInput): { item: VmwareMapping['rules'][number]; entry?: MappedRule }[] {
  const { inventory, stored, choices, site } = input
  const chosen = choicesByRef(inventory.rules.filter(isHostRule), choices.ruleHosts, 'ruleHosts', 'VM-host rule')
  const taken = new Set([...site.affinityRules, ...stored.rules].map(({ name }) => name.toLowerCase()))
  const hostsIn = (list: string) =>
    (list === 'none' ? [] : list.split(',')).map(host => chosenFrom(site.hosts, host.trim(), 'ruleHosts', 'host').id)

  return inventory.rules.map(rule => {
    const { ref, kind, vmRefs, hostRefs } = rule
    const esxiHosts = inventory.hosts.filter(host => hostRefs.includes(host.ref)).map(({ name }) => name)
    const detail = `${KINDS[kind]} ${listed(esxiHosts)}`.trim() + (rule.isEnabled ? '' : ' (disabled)')
    const problem = whyUnsupported(rule, site.hosts.length)
    const needsHosts = problem === undefined && isHostRule(rule)
    const shown = { ref, name: rule.name, detail, vms: vmRefs.length, needsHosts, choice: null, target: null }
    if (problem !== undefined) return { item: { ...shown, status: 'unsupported', note: problem } }

    const [wanted, before] = [chosen.get(ref), withId(stored.rules, ref)]
    const remaining = before?.hostIds.filter(id => withId(site.hosts, id)) ?? []
    const hostIds = wanted === undefined ? remaining : [...new Set(hostsIn(wanted))]
    if (needsHosts && hostIds.length === 0)
      return { item: { ...shown, status: 'undecided', note: 'Choose the hosts on which its VMs may run.' } }

    const name = before?.name ?? usableName(labelFrom(rule.name), 80, each => !taken.has(each.toLowerCase()))
    taken.add(name.toLowerCase())
    const created = withId(site.affinityRules, before?.ruleId)
    return {
      item: {
        ...shown,
        status: before && vmRefs.every(id => withId(before.members, id)) ? 'mapped' : 'proposed',
        choice: hostIds.join() || null,
        target: created?.name ?? name,
        note: created ? null : 'It is created when its VMs arrive.',
      },
      entry: {
        id: ref,
        name,
        type: kind === 'apart' || kind === 'together' ? kind : 'hosts',
        strength: rule.isMandatory ? 'must' : 'should',
        enabled: rule.isEnabled,
        hostIds,
        members: vmRefs.map(id => ({ id, vmId: null })),
        ruleId: created?.id ?? null,
      },
    }
  })
}

/**
 * A member that has arrived stays, even if VMware no longer has it. A rule that is no longer mapped loses its members, but
 * remembers its affinity rule, so that mapping it again creates no second one.
 */
export function rulesToStore(
  planned: readonly MappedRule[],
  before: readonly MappedRule[],
  copyOf: (vmRef: string) => string | undefined,
): MappedRule[] {
  const mapped = planned.map(rule => {
    const arrived = withId(before, rule.id)?.members.filter(({ vmId }) => vmId !== null) ?? []
    const others = rule.members.filter(({ id }) => !withId(arrived, id))
    return { ...rule, members: [...arrived, ...others.map(({ id }) => ({ id, vmId: copyOf(id) ?? null }))] }
  })
  const dropped = before.filter(({ id, ruleId }) => ruleId !== null && !withId(planned, id))
  return [...mapped, ...dropped.map(rule => ({ ...rule, members: [], hostIds: [] }))]
}
