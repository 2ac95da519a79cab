import { notFound } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { mapInSlices } from '../../core/lib/in-slices.ts'
import type { HostStatePort } from '../../host/overview/host.port.ts'
import type { GuestPort } from '../../vms/vm.port.ts'
import type { HostNetworkPort } from '../host-networks/host-network.port.ts'
import type { Isolation } from '../isolation/isolation.service.ts'
import type { NetworkService } from '../network.service.ts'
import { networkRecords } from '../network.store.ts'
import { overlayStore } from '../overlay/overlay.store.ts'
import type { RoutingPort } from '../routers/router.port.ts'
import { aclsOf } from './acl.rules.ts'
import type { NetworkAdapter } from './adapter.schema.ts'
import { MAX_CONNECTIONS, type OpenConnection } from './connection.schema.ts'
import type { FilterDriver } from './filter.driver.ts'
import { canFilter, membershipIn } from './membership.rules.ts'
import { addressesOf } from './policy.rules.ts'
import { policyStore } from './policy.store.ts'
import { denies } from './precedence.rules.ts'
import type { ConnectionPort } from './security.port.ts'
import type { SecurityHits, SecurityLogEntry } from './security-group.schema.ts'
import { filterStatusOf } from './status.rules.ts'
import { trace, tracedAdapters } from './trace.rules.ts'
import type { NetworkTrace, NetworkTraceQuery } from './trace.schema.ts'

/** What security groups do on this host. */
export interface SecurityService extends ConnectionPort {
  /** The adapters of all hosts, with the state of those on this one. */
  adapters(): Promise<NetworkAdapter[]>
  hits(groupId: string): Promise<SecurityHits[]>
  log(groupId: string, limit: number): Promise<SecurityLogEntry[]>
  /** `withState` gives adapters the state that the hosts of `ids` report. */
  trace(
    query: NetworkTraceQuery,
    withState: (all: NetworkAdapter[], ids: string[]) => Promise<NetworkAdapter[]>,
  ): Promise<NetworkTrace>
}

const tupleOf = ({ protocol, source, sourcePort, destination, port }: OpenConnection) =>
  [protocol, source, sourcePort, destination, port].join(' ')

export function createSecurityService(
  core: Core,
  driver: FilterDriver,
  networks: Pick<NetworkService, 'ovn' | 'view' | 'list' | 'infrastructure'> & { readonly isolation: Isolation },
  ports: {
    readonly guests: Pick<GuestPort, 'running'>
    readonly routing: RoutingPort
    readonly hosts: HostStatePort
    readonly hostNetworks: Pick<HostNetworkPort, 'destinations'>
  },
): SecurityService {
  const [policies, vms, records] = [policyStore(core.store), overlayStore(core.store), networkRecords(core)]

  const requireGroup = async (id: string) => {
    const group = (await policies.groups()).find(each => each.id === id)
    if (group === undefined) throw notFound('security group', id)
    return { group, acls: aclsOf(id, group.config.rules) }
  }

  return {
    async adapters() {
      await networks.ovn.idle()
      const [groups, { adapters }] = [await policies.groups(), await vms.adapters()]
      const configs = new Map((await records.list()).map(({ id, config }) => [id, config.network]))
      const running = await ports.guests.running(core.hostId).then(
        all => new Set(all.filter(({ isPaused }) => !isPaused).map(({ id }) => id)),
        () => undefined,
      )
      const states = await driver.portStates(adapters.filter(core.owns).map(({ mac }) => mac))
      const isOutdated = networks.ovn.policyTrouble() !== undefined
      const exempt = await networks.isolation.exemptAdapterIds()
      const blocked = Map.groupBy(await networks.isolation.blocked(), ({ adapterId }) => adapterId)
      const groupsOfVm = membershipIn(groups)
      return await mapInSlices(adapters, 1_000, adapter => {
        const { id, vmId, vmName, hostId, networkId, mac, connected, ignored = [] } = adapter
        const [own, config, isHere] = [groupsOfVm(adapter), configs.get(networkId), core.owns(adapter)]
        const here = isHere ? { port: states.get(mac), isOutdated } : undefined
        return {
          id,
          vmId,
          vmName,
          hostId,
          networkId,
          mac,
          connected,
          addresses: addressesOf(adapter, networks.ovn.leasedTo),
          ...(ignored.length > 0 && {
            ignoredAddresses: ignored.map(({ address, owner }) => ({ address, reason: `It belongs to ${owner}.` })),
          }),
          ...(exempt.has(id) && { allowsMacSpoofing: true }),
          ...(blocked.has(id) && {
            blockedAddresses: blocked.get(id)?.map(({ address, reason }) => ({ address, reason })),
          }),
          securityGroupIds: own.map(group => group.id),
          running: isHere ? (running?.has(vmId) ?? null) : null,
          status: filterStatusOf({ groups: own, canFilter: config === undefined || canFilter(config), here }),
        }
      })
    },

    async hits(groupId) {
      const { acls } = await requireGroup(groupId)
      await networks.ovn.idle()
      if (core.roles.isWitness(core.hostId) || networks.ovn.policyTrouble() !== undefined) return []
      const counted = await driver.hits([...acls.keys()])
      return [...acls].flatMap(([name, rule]) => {
        const packets = counted.get(name)
        return packets === undefined ? [] : [{ hostId: core.hostId, ...rule, packets }]
      })
    },

    async log(groupId, limit) {
      const { group, acls } = await requireGroup(groupId)
      const names = new Map((await vms.adapters()).adapters.map(({ mac, vmName }) => [mac, vmName]))
      return (await driver.log(groupId, limit)).flatMap(({ acl, isAllowed, sourceMac, destinationMac, ...packet }) => {
        const rule = acls.get(acl)
        if (rule === undefined) return []
        const allows = group.config.rules.some(each => each.id === rule.ruleId && !denies(each))
        const verdict = !isAllowed ? 'blocked' : allows ? 'allowed' : 'would-block'
        const vmName = names.get(rule.direction === 'inbound' ? destinationMac : sourceMac) ?? null
        return [{ hostId: core.hostId, ...rule, ...packet, verdict, vmName } as const]
      })
    },

    async trace(query, withState) {
      const problems = new Map((await networks.list()).map(each => [each.id, networks.view(each).state.problem]))
      const all = (await records.list()).map(({ id, name, config }) => ({
        id,
        name,
        config: config.network,
        problem: problems.get(id) ?? null,
      }))
      const { members, storage } = networks.infrastructure()
      const scene = {
        adapters: await this.adapters(),
        declared: new Map(networks.ovn.adapters().map(({ id, addresses }) => [id, addresses])),
        networks: all,
        groups: await policies.groups(),
        routers: await ports.routing.plan(),
        // A standalone host is not a member.
        infrastructure: { members: [...members, ...ports.hosts.get(core.hostId).host.state.addresses], storage },
        hostSubnets: ports.hostNetworks.destinations(),
        isOutOfReach: networks.isolation.isOutOfReach,
        isCutOff: ports.routing.isCutOff,
      }
      return trace({ ...scene, adapters: await withState(scene.adapters, tracedAdapters(scene, query)) }, query)
    },

    async connectionsOf(adapterIds) {
      try {
        const all = (await Promise.all(adapterIds.map(driver.connectionsOf))).flat()
        // TCP first: its connections are the ones that last.
        return all.toSorted((a, b) => a.protocol.localeCompare(b.protocol)).slice(0, MAX_CONNECTIONS)
      } catch (error) {
        core.log.warn({ err: error }, 'the connections of a migrating VM cannot be read')
        return []
      }
    },

    async adopt(connections) {
      const byAdapter = Map.groupBy(connections, ({ adapterId }) => adapterId)
      const adapters = networks.ovn.adapters().filter(({ id }) => byAdapter.has(id))
      const adoptNew = async (adapter: (typeof adapters)[number]) => {
        // The guest may already be using the others on this host.
        const tracked = new Set((await driver.connectionsOf(adapter.id)).map(tupleOf))
        await driver.adopt(adapter, byAdapter.get(adapter.id)?.filter(each => !tracked.has(tupleOf(each))) ?? [])
      }
      await Promise.all(adapters.map(adoptNew)).catch(error =>
        core.log.warn({ err: error }, 'the connections of a migrated VM cannot be tracked'),
      )
    },
  }
}
