import { addressOf, interfacesOf, named, routeTo } from './host-network.rules.ts'
import type {
  HostNetwork,
  HostNetworkConfig,
  HostNetworkOverview,
  HostNetworkProbe,
  HostNetworkTest,
} from './host-network.schema.ts'

/** Concludes from lost packets which link is wrong. Pure. */

type Host = HostNetworkOverview['hosts'][number]
type Finding = HostNetworkTest['findings'][number]
type Result = HostNetworkProbe['result']

/** Two addresses, and the result of one direction. */
interface Link {
  ends: readonly [string, string]
  result: Result
}

const worstOf = (links: readonly Link[]): Result =>
  links.some(({ result }) => result === 'unreachable') ? 'unreachable' : 'small-only'

function diagnoseNetwork(
  network: HostNetwork,
  config: HostNetworkConfig,
  hosts: readonly Host[],
  probes: readonly HostNetworkProbe[],
): Finding[] {
  const hostAt = (address: string) => hosts.find(({ hostId }) => addressOf(network, hostId) === address)
  const nameAt = (address: string) => hostAt(address)?.hostName ?? address
  const finding = (host: Host | undefined, message: string): Finding => ({
    network: network.name,
    hostId: host?.hostId ?? null,
    message,
  })
  const portsAt = (address: string) => {
    const host = hostAt(address)
    if (host === undefined) return address
    const uplink = named(config.uplinks, network.uplink)
    const interfaces = uplink ? interfacesOf(uplink, host.hostId) : (host.state?.management.interfaces ?? [])
    return `${host.hostName} (${interfaces.join(', ')})`
  }
  const vlan = network.vlan === null ? 'untagged traffic' : `VLAN ${network.vlan}`
  const describe = (result: Result, where: string, ports: string) =>
    result === 'small-only'
      ? `Packets of ${network.mtu} bytes are lost ${where}, but small ones arrive. Check the MTU of ${ports}.`
      : `No packets arrive ${where}. Check the cabling, and that ${vlan} is allowed on ${ports}.`

  const findings: Finding[] = []
  let links: Link[] = probes.map(({ hostId, address, result }) => ({
    ends: [addressOf(network, hostId) ?? '', address],
    result,
  }))
  const explain = (address: string) => {
    links = links.filter(({ ends }) => !ends.includes(address))
  }

  // What a host knows about itself needs no guessing.
  for (const host of hosts) {
    const address = addressOf(network, host.hostId)
    const own = named(host.state?.networks ?? [], network.name)
    if (address === undefined) continue
    if (own?.status === 'down' || own?.status === 'failed')
      findings.push(finding(host, `${host.hostName}: ${own.problem}`))
    if (own === undefined || own.status === 'down' || own.status === 'failed') explain(address)
  }

  // If the gateway responds, the fault is beyond it.
  const arrives = (from: string, to: string) =>
    links.some(({ ends, result }) => result === 'ok' && ends[0] === from && ends[1] === to)
  for (const [address, own] of Map.groupBy(links, ({ ends }) => ends[1])) {
    const gateway = routeTo(network, address)?.gateway
    const failed = own.filter(({ result }) => result !== 'ok')
    if (gateway === undefined || failed.length === 0 || !failed.every(({ ends }) => arrives(ends[0], gateway))) continue
    const message =
      worstOf(failed) === 'small-only'
        ? describe('small-only', `between the gateway ${gateway} and ${address}`, 'the routers and links on that path')
        : `The gateway ${gateway} responds, but ${address} does not. Check its route back to ${network.subnet}, and the firewalls on the path.`
    findings.push(finding(undefined, message))
    explain(address)
  }

  // An end is at fault if it fails with machines that get along with others.
  const works = (address: string) => links.some(({ ends, result }) => result === 'ok' && ends.includes(address))
  for (const address of new Set(links.flatMap(({ ends }) => ends))) {
    const own = links.filter(({ ends }) => ends.includes(address))
    const telling = own.filter(({ ends }) => ends.some(works))
    if (works(address) || telling.length === 0) continue
    const where = `to and from ${nameAt(address)}`
    findings.push(
      finding(hostAt(address), describe(worstOf(telling), where, `the switch ports of ${portsAt(address)}`)),
    )
    explain(address)
  }

  const lost = links.filter(({ result }) => result !== 'ok')
  const pairs = Map.groupBy(lost, ({ ends }) => ends.toSorted().join())
  if (pairs.size > 1 && lost.length === links.length)
    return [...findings, finding(undefined, describe(worstOf(lost), 'anywhere in this network', 'all switch ports'))]
  for (const pair of pairs.values()) {
    const [a = '', b = ''] = pair[0]?.ends ?? []
    const ports = `the switch ports of ${portsAt(a)} and ${portsAt(b)}, and the links between their switches`
    findings.push(finding(undefined, describe(worstOf(pair), `between ${nameAt(a)} and ${nameAt(b)}`, ports)))
  }
  return findings
}

export function diagnose(config: HostNetworkConfig, hosts: readonly Host[], probes: readonly HostNetworkProbe[]) {
  const untested = hosts.flatMap(({ hostId, hostName, state, problem }): Finding[] =>
    state === null ? [{ network: null, hostId, message: `${hostName} was not tested. ${problem}` }] : [],
  )
  const ofNetwork = (network: HostNetwork) => probes.filter(probe => probe.network === network.name)
  return [...untested, ...config.networks.flatMap(each => diagnoseNetwork(each, config, hosts, ofNetwork(each)))]
}
