import { ApiError } from '../../core/api/errors.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import type { HostRoles } from '../../core/api/roles.ts'
import { asStored, createResourceService, type ResourceCore } from '../../core/kinds/resource.service.ts'
import { closedToProjects, requireTagProjects } from '../../model/projects/tag-projects.rules.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { memberStore } from '../membership/member.store.ts'
import { isSameZone } from '../zones/zone.rules.ts'
import { affinityRuleKind } from './affinity.kind.ts'
import { concerns, problemsOf, withZones } from './affinity.rules.ts'
import { type PlacementRule, type PlacementRuleConfig, RULE_LIMITS } from './affinity.schema.ts'
import { currentRules } from './affinity.store.ts'
import { locatedVms } from './located-vms.ts'

export type AffinityService = ReturnType<typeof createAffinityService>

const invalid = (message: string, field: string) => new ApiError('invalid_request', message, { details: { field } })

/** The affinity rules of the cluster. Any host may change them. */
export function createAffinityService(
  core: ResourceCore,
  cluster: Pick<MemberPort, 'hostIds' | 'hostName'> & Pick<HostRoles, 'isWitness'> & { vms(): Promise<Vm[]> },
) {
  /** `known` is the rule before the change: its hosts may have been removed since. */
  const validate = ({ type, vmIds, tags, hostIds, zones = [] }: PlacementRuleConfig, known?: PlacementRuleConfig) => {
    const members = cluster.hostIds()
    if (members.length < 2) throw new ApiError('illegal_state', 'Affinity rules require a cluster. Add a host first.')
    if (vmIds.length + tags.length === 0) throw invalid('Choose virtual machines or tags.', 'vmIds')
    if (type !== 'hosts' && vmIds.length === 1 && tags.length === 0)
      throw invalid('Choose at least two virtual machines, or a tag.', 'vmIds')
    if (type === 'hosts' && hostIds.length + zones.length === 0) throw invalid('Choose at least one host.', 'hostIds')
    if (type !== 'hosts' && hostIds.length > 0) throw invalid('Only a rule of the type "hosts" has hosts.', 'hostIds')
    const strange = hostIds.find(each => !known?.hostIds.includes(each) && !members.includes(each))
    if (strange !== undefined) throw invalid(`There is no host with the id ${strange}.`, 'hostIds')
    const witness = hostIds.find(each => !known?.hostIds.includes(each) && cluster.isWitness(each))
    if (witness !== undefined) throw invalid(`${cluster.hostName(witness)} is a witness, and runs no VMs.`, 'hostIds')
  }

  const validateZones = async ({ type, zones, scope }: PlacementRuleConfig, known?: PlacementRuleConfig) => {
    if (zones === undefined && scope === undefined) return
    if (type !== 'hosts' && zones?.length) throw invalid('Only a rule of the type "hosts" has zones.', 'zones')
    if (type === 'hosts' && scope === 'zone')
      throw invalid('A rule of the type "hosts" has no scope. Specify its zones instead.', 'scope')
    const existing = [...(await memberStore(core.store).zones()).values(), ...(known?.zones ?? [])]
    const unknown = zones?.find(zone => !existing.some(each => isSameZone(each, zone)))
    if (unknown !== undefined) throw invalid(`No host that runs VMs is in the zone ${unknown}.`, 'zones')
  }

  const plain = createResourceService(core, affinityRuleKind, {
    limit: { max: RULE_LIMITS.rules, advice: 'Delete some, or use tags.' },
    async check(next, before) {
      await validateZones(next.config, before?.config)
      validate(next.config, before?.config)
      return requireTagProjects(core.level, next.config)
    },
    async view(rules): Promise<PlacementRule[]> {
      const [all, zones] = [await currentRules(core.store), await memberStore(core.store).zones()]
      const vms = await locatedVms(core.store, await cluster.vms())
      const hosts = new Map(
        cluster
          .hostIds()
          .filter(id => !cluster.isWitness(id))
          .map(id => [id, cluster.hostName(id)]),
      )
      return asStored(rules).map(rule => {
        const own = vms.filter(vm => concerns({ config: { ...rule.config, enabled: true } }, vm))
        return { ...rule, state: { vms: own.length, problems: problemsOf(withZones(rule, zones), all, vms, hosts) } }
      })
    },
  })
  const create: typeof plain.create = body => plain.create(closedToProjects(core.level.current(), body))
  return { ...plain, create }
}
