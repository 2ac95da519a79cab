import { DEFAULT_PROJECT_ID } from '../../../core/api/project-id.ts'
import { isInCidr, normalCidr, PRIVATE, versionOf } from '../../../core/lib/ip.ts'
import { bridgeOf } from '../../network.rules.ts'
import { hasSubnet } from '../../type.rules.ts'
import { isEarlier, type Scene, type SceneNetwork } from '../scene.rules.ts'

/** Which of the site's own subnets a project reaches through the NAT of a host. Pure. */

export const EVERYWHERE = '0.0.0.0/0'

export interface Opening {
  /** Undefined for all guests of the network. */
  readonly senders?: { readonly by: 'mac' | 'ip'; readonly addresses: readonly string[] }
  readonly subnets: readonly string[]
}

export interface ClosedNetwork {
  /** The host's interface in it. */
  readonly bridge: string
  readonly openings: readonly Opening[]
  /** Only those that an administrator has chosen. */
  readonly dnsServers: readonly string[]
}

export const closedSubnets = ({ interfaces }: Pick<Scene, 'interfaces'>): string[] => [
  ...new Set([...PRIVATE, ...interfaces.flatMap(({ cidr }) => normalCidr(cidr) ?? [])]),
]

/** Projects that keep their reach of an earlier version, until an administrator decides. */
export const undecidedProjects = (scene: Pick<Scene, 'projects' | 'newestEarlierId'>) =>
  scene.projects.filter(
    ({ id, reachableSubnets }) => id !== DEFAULT_PROJECT_ID && reachableSubnets === undefined && isEarlier(scene, id),
  )

/** Returns the subnets that are open to a project. */
function openSubnets(scene: Scene): (projectId: string) => readonly string[] {
  const open = new Map(scene.projects.map(({ id, reachableSubnets = [] }) => [id, reachableSubnets]))
  for (const id of [DEFAULT_PROJECT_ID, ...undecidedProjects(scene).map(each => each.id)]) open.set(id, [EVERYWHERE])
  return projectId => open.get(projectId) ?? []
}

const chosenDnsServers = ({ projectId, config }: SceneNetwork) =>
  hasSubnet(config) && (config.type === 'nat' || projectId === DEFAULT_PROJECT_ID) ? config.dnsServers : []

/**
 * The project of the VM decides. In a shared network, guests are told apart by what no other project can use: the MAC
 * address in a NAT network, and the IP address in an overlay, whose router replaces the MAC address.
 */
export function closedNetworks(scene: Scene): ClosedNetwork[] {
  const openTo = openSubnets(scene)
  const adaptersIn = Map.groupBy(scene.adapters, ({ networkId }) => networkId)
  const portsOn = Map.groupBy(scene.ports, ({ bridge }) => bridge)
  return scene.networks.flatMap(network => {
    if (!hasSubnet(network.config)) return []
    const bridge = bridgeOf(network.id)
    const adapters = Map.groupBy(adaptersIn.get(network.id) ?? [], ({ projectId }) => projectId)
    // A guest can keep an adapter that was removed.
    const plugged = portsOn.get(bridge)?.flatMap(({ vmId = '' }) => scene.vms.get(vmId)?.projectId ?? []) ?? []
    const projectIds = new Set([network.projectId, ...adapters.keys(), ...plugged])
    if ([...projectIds].every(id => openTo(id).includes(EVERYWHERE))) return []
    const by = network.config.type === 'nat' ? 'mac' : 'ip'
    const ofEach = [...adapters].map(([projectId, own]): Opening => {
      const ips = own.flatMap(({ leased, declared }) => [...leased, ...declared]).filter(each => versionOf(each) === 4)
      return { senders: { by, addresses: by === 'mac' ? own.map(({ mac }) => mac) : ips }, subnets: openTo(projectId) }
    })
    const openings: Opening[] = projectIds.size === 1 ? [{ subnets: openTo(network.projectId) }] : ofEach
    return {
      bridge,
      openings: openings.filter(({ senders, subnets }) => subnets.length > 0 && senders?.addresses.length !== 0),
      dnsServers: chosenDnsServers(network),
    }
  })
}

/** Whether the host refuses a connection of an adapter for the sake of its project. */
export function isOutOfReach(scene: Scene, adapterId: string, address: string, isDns: boolean): boolean {
  const adapter = scene.adapters.find(({ id }) => id === adapterId)
  const network = scene.networks.find(({ id }) => id === adapter?.networkId)
  if (adapter === undefined || network === undefined) return false
  const isIn = (subnets: readonly string[]) => subnets.some(subnet => isInCidr(address, subnet))
  const open = [...openSubnets(scene)(adapter.projectId), ...(isDns ? chosenDnsServers(network) : [])]
  return isIn(closedSubnets(scene)) && !isIn(open)
}
