import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { createResourceService } from '../../core/kinds/resource.service.ts'
import { mapInSlices } from '../../core/lib/in-slices.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { networkRecords } from '../network.store.ts'
import { checkMandatory } from './mandatory.rules.ts'
import { candidateOf, canFilter, type Group, isInGroup, membershipIn, trunkRefusal } from './membership.rules.ts'
import { securityGroupKind } from './security-group.kind.ts'
import type { SecurityGroup, SecurityRule } from './security-group.schema.ts'

const LIMIT = { max: 500, advice: 'Delete one, or let VMs share groups by tags.' }

/** A rule with one of these looks as if it allowed everyone. One that is stored already does not block other changes. */
function refuseUnspecified(rules: readonly SecurityRule[] = [], stored: readonly SecurityRule[] = []): void {
  const isIn = (address: string, list: readonly SecurityRule[]) =>
    list.some(({ peer }) => peer.type === 'addresses' && peer.cidrs.includes(address))
  const address = ['0.0.0.0', '::'].find(each => isIn(each, rules) && !isIn(each, stored))
  if (address !== undefined)
    throw new ApiError(
      'invalid_request',
      `No machine has the address ${address}. For all addresses, enter ${address}/0.`,
      { details: { field: 'cidrs' } },
    )
}

/** The records of security groups. Each host enforces them when it sees them change. */
export function createSecurityGroupService(core: Core) {
  const [vms, networks] = [readKind(core.store, vmKind), networkRecords(core)]
  type Vms = Awaited<ReturnType<typeof vms.list>>
  const membersIn = (all: Vms, group: Group) => all.filter(vm => isInGroup(group, candidateOf(vm)))

  const refuseTrunks = async (group: Group) => {
    const trunks = (await networks.list()).filter(each => !canFilter(each.config.network))
    for (const vm of trunks.length === 0 ? [] : membersIn(await vms.list(), group)) {
      const trunk = trunks.find(({ id }) => vm.config.nics.some(({ networkId }) => networkId === id))
      if (trunk !== undefined) throw new ApiError('illegal_state', trunkRefusal(group.name, trunk.name, `"${vm.name}"`))
    }
  }

  const service = createResourceService(core, securityGroupKind, {
    limit: LIMIT,
    async check(next, before) {
      checkMandatory(next, before)
      await refuseTrunks(next)
    },
    async view(groups): Promise<SecurityGroup[]> {
      const all = await vms.list()
      const existing = new Set(all.map(({ id }) => id))
      const groupsOfVm = membershipIn(groups)
      const memberships = await mapInSlices(all, 2_000, vm => groupsOfVm(candidateOf(vm)))
      const members = Map.groupBy(memberships.flat(), ({ id }) => id)
      return groups.map(({ id, name, projectId, config, createdAt, updatedAt }) => ({
        id,
        name,
        projectId,
        createdAt,
        updatedAt,
        config: { ...config, vmIds: config.vmIds.filter(each => existing.has(each)) },
        state: { members: members.get(id)?.length ?? 0 },
      }))
    },
  })

  /** Deleting an ordinary group would silently open its members. */
  const checkDeletion = async (group: Group) => {
    const members = membersIn(await vms.list(), group)
    if (members.length === 0 || group.config.mandatory) return
    const others = members.length > 1 ? ` and ${members.length - 1} more` : ''
    const usedBy = members.map(vm => ({ kind: 'vms', id: vm.id, name: vm.name }))
    const message = `"${group.name}" still has members: "${members[0]?.name}"${others}. Remove its VMs and tags first.`
    throw new ApiError('in_use', message, { details: { usedBy } })
  }
  // Not in `check`, which a restore of settings has to pass too.
  const create: typeof service.create = async body => {
    refuseUnspecified(body.rules)
    return await service.create(body)
  }
  const update: typeof service.update = async (before, body) => {
    refuseUnspecified(body.rules, before.config.rules)
    return await service.update(before, body)
  }
  return { ...service, create, update, checkDeletion }
}
