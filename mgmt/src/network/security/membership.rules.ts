import { type InProject, isSameProject, projectIdOf } from '../../core/api/project-id.ts'
import { hasAnyTag } from '../../model/vms/tags.rules.ts'
import type { NetworkConfig } from '../network.schema.ts'
import type { SecurityGroupConfig } from './security-group.schema.ts'

/** Which groups a VM is in, and which of them decide. Pure. */

export interface Group extends InProject {
  readonly id: string
  readonly name: string
  readonly config: SecurityGroupConfig
}

/** Stands for any VM among ids and tags. */
const ALL = ''

/** What makes a VM a member. */
export interface Candidate extends InProject {
  readonly vmId: string
  readonly tags: readonly string[]
}

export const candidateOf = (vm: InProject & { id: string; config: Pick<Candidate, 'tags'> }): Candidate => ({
  vmId: vm.id,
  projectId: vm.projectId,
  tags: vm.config.tags,
})

export const isMember = ({ vmIds, tags }: Pick<SecurityGroupConfig, 'vmIds' | 'tags'>, vm: Candidate): boolean =>
  vmIds.includes(vm.vmId) || hasAnyTag(vm.tags, tags)

export const isMandatoryFor = (
  { scope, projectIds }: NonNullable<SecurityGroupConfig['mandatory']>,
  vm: InProject,
): boolean => projectIds.includes(projectIdOf(vm)) === (scope === 'only')

/** Anyone can give their VM any tag, so an ordinary group only takes members from its own project. */
export const isInGroup = (group: Group, vm: Candidate): boolean =>
  group.config.mandatory
    ? isMandatoryFor(group.config.mandatory, vm)
    : isSameProject(group, vm) && isMember(group.config, vm)

export const groupsOf = <G extends Group>(groups: readonly G[], vm: Candidate): G[] =>
  groups.filter(group => isInGroup(group, vm))

/** `groupsOf` for many VMs, which only asks the groups that name a VM or one of its tags. */
export function membershipIn<G extends Group>(groups: readonly G[]): (vm: Candidate) => G[] {
  const places = groups.flatMap(({ config: { mandatory, vmIds, tags } }, at) =>
    (mandatory ? [ALL] : [...vmIds, ...tags]).map(key => ({ key: key.toLowerCase(), at })),
  )
  const byKey = Map.groupBy(places, ({ key }) => key)
  return vm => {
    const named = new Set<number>()
    for (const key of [ALL, vm.vmId, ...vm.tags]) for (const { at } of byKey.get(key.toLowerCase()) ?? []) named.add(at)
    return groupsOf(
      [...named].sort((a, b) => a - b).map(at => groups[at] as G),
      vm,
    )
  }
}

/** The groups of a VM whose rules count, the mandatory ones last. What one that only logs lets pass must not open the others. */
export function decidingOf<G extends Group>(own: readonly G[]): readonly G[] {
  const {
    mandatory = [],
    enforce,
    log = [],
  } = Object.groupBy(own, ({ config }) => (config.mandatory ? 'mandatory' : config.mode))
  return [...(enforce ?? log), ...mandatory]
}

/** The other groups of a VM: they only log, beside an enforced one. Their rules that allow stay in force. */
export const onlyAllowingOf = <G extends Group>(own: readonly G[]): G[] =>
  own.filter(group => !decidingOf(own).includes(group))

/** OVN does not look into frames that a guest has tagged. */
export const canFilter = (network: NetworkConfig): boolean => network.type !== 'bridged' || network.trunk === undefined

export const trunkRefusal = (group: string, network: string, vm = 'This VM'): string =>
  `${vm} cannot be in the security group "${group}" and on the trunk "${network}": security groups do not filter ` +
  'trunks. Use one network adapter for each VLAN, or leave the VM out of the group.'
