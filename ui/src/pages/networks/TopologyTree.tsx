import { useQuery } from '@tanstack/react-query'
import { Cable, KeyRound, Network as NetworkIcon, Router as RouterIcon, Shield, ShieldCheck } from 'lucide-react'
import type { ReactNode } from 'react'
import type { Host, HostNetworkOverview, Network, Router, Vm } from '../../../../mgmt/api-types.ts'
import { hasSubnet } from '../../../../mgmt/src/network/type.rules.ts'
import { vpnQueries } from '../../api/router-queries.ts'
import { Link, TextLink } from '../../components/Link.tsx'
import type { Tone } from '../../ui/Badge.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { cx } from '../../util/cx.ts'
import { paths } from '../../util/paths.ts'
import { MANAGEMENT_UPLINK, managementSummaryOf, summaryOf } from '../host-networks/host-network-view.ts'
import { externalAddress, ROUTER_STATUS, serviceText } from '../routers/router-view.ts'
import { stateView } from '../vms/vm-state.ts'
import { STATUS_VIEWS, segmentOf, TYPE_LABELS } from './network-view.ts'
import type { NetworkNode, RouterNode, UplinkNode, VmNode } from './topology.ts'

/** For each network. The rest is in the list of VMs. */
const SHOWN = 11
const BORDERS: Partial<Record<Tone, string>> = { warn: 'border-warn', bad: 'border-bad' }
const NAME = 'block truncate py-0.5 font-medium hover:underline'

type BoxProps = { icon: ReactNode; name: string; href: string; status: { tone: Tone; label: string } | undefined }

function Box({ icon, name, href, status, children }: BoxProps & { children?: ReactNode }) {
  return (
    <div className={cx('shrink-0 rounded-md border bg-sunken px-3 py-1.5 lg:w-52', BORDERS[status?.tone ?? 'ok'])}>
      <div className="flex items-center gap-1.5 [&>svg]:size-4 [&>svg]:shrink-0 [&>svg]:text-ink-3">
        {icon}
        <Link href={href} className={NAME}>
          {name}
        </Link>
      </div>
      <div className="flex flex-col gap-0.5 text-xs text-ink-2">
        {status && <StateBadge {...status} wrap />}
        {children}
      </div>
    </div>
  )
}

/** From a box to what is beside it. On a narrow screen, that is below it. */
const Line = () => <span aria-hidden className="mt-5 w-5 shrink-0 border-t-2 border-line-strong max-lg:hidden" />

function VmBox({ vm, groups, isConnected }: VmNode<Vm>) {
  return (
    <li className={cx('min-w-0 rounded-sm border bg-panel px-2 py-1', !isConnected && 'border-dashed')}>
      <Link href={paths.vm(vm.id)} className={NAME}>
        {vm.name}
      </Link>
      <div className="flex flex-wrap items-center gap-x-3 text-xs text-ink-2">
        <StateBadge {...stateView(vm)} />
        {!isConnected && 'Disconnected'}
        {groups.map(({ id, name, config: { mode } }) => (
          <TextLink key={id} href={paths.securityGroup(id)} className="flex min-h-6 min-w-0 items-center gap-1">
            {mode === 'enforce' ? (
              <ShieldCheck aria-hidden className="size-3.5 shrink-0" />
            ) : (
              <Shield aria-hidden className="size-3.5 shrink-0" />
            )}
            <span className="truncate">{mode === 'enforce' ? name : `${name} (log only)`}</span>
          </TextLink>
        ))}
      </div>
    </li>
  )
}

function Branch({ isDotted, children }: { isDotted: boolean; children: ReactNode }) {
  return (
    <li className="relative flex items-start pb-3 before:absolute before:h-full before:border-l-2 before:border-line-strong last:pb-0 last:before:h-5 lg:first:before:top-5 lg:only:before:hidden">
      <span
        aria-hidden
        className={cx('mt-5 w-5 shrink-0 border-t-2 border-line-strong', isDotted && 'border-dotted')}
      />
      <div className="flex min-w-0 flex-1 max-lg:flex-col lg:items-start">{children}</div>
    </li>
  )
}

const Branches = ({ label, children }: { label: string; children: ReactNode }) => (
  <>
    <Line />
    <span aria-hidden className="ml-3 h-3 border-l-2 border-line-strong lg:hidden" />
    <ul aria-label={label} className="min-w-0 flex-1 max-lg:ml-3">
      {children}
    </ul>
  </>
)

type Hosts = { hosts: readonly Host[] }

function NetworkBranch({ network, vms, hosts, isRouted }: NetworkNode<Network, Vm> & Hosts & { isRouted?: boolean }) {
  const { id, name, config, state } = network
  const host = hosts.length > 1 ? hosts.find(each => each.id === state.hostId) : undefined
  return (
    <Branch isDotted={hasSubnet(config) && !isRouted}>
      <Box icon={<NetworkIcon aria-hidden />} name={name} href={paths.network(id)} status={STATUS_VIEWS[state.status]}>
        <p>{[TYPE_LABELS[config.type], segmentOf(network), host?.name].filter(Boolean).join(' · ')}</p>
        {state.problem && <p>{state.problem}</p>}
      </Box>
      {vms.length > 0 && (
        <>
          <Line />
          <ul
            aria-label={`VMs in ${name}`}
            className="grid min-w-44 flex-1 grid-cols-[repeat(auto-fill,minmax(10rem,1fr))] gap-1.5 rounded-md border p-1.5 max-lg:mt-2"
          >
            {vms.slice(0, SHOWN).map(node => (
              <VmBox key={node.vm.id} {...node} />
            ))}
            {vms.length > SHOWN && (
              <li className="self-center px-2">
                <TextLink href={paths.vmsBy('network', id)}>and {vms.length - SHOWN} more</TextLink>
              </li>
            )}
          </ul>
        </>
      )}
    </Branch>
  )
}

function VpnBranch({ routerId }: { routerId: string }) {
  const vpn = useQuery(vpnQueries.all()).data?.find(({ config }) => config.routerId === routerId)
  if (vpn === undefined) return null
  const { name, config, state } = vpn
  const sites = config.peers.filter(({ subnets }) => subnets.length > 0)
  return (
    <Branch isDotted={false}>
      <Box
        icon={<KeyRound aria-hidden />}
        name={name}
        href={paths.router(routerId)}
        status={ROUTER_STATUS[state.status]}
      >
        <p>VPN · {config.subnet}</p>
        <p>
          Peers connected: {state.connections.filter(each => each.connected).length} of {config.peers.length}
        </p>
        {sites.map(site => (
          <p key={site.id}>
            {site.name}: {site.subnets.join(', ')}
          </p>
        ))}
      </Box>
    </Branch>
  )
}

function RouterBranch({ router, via, networks, hosts }: RouterNode<Network, Vm, Router> & Hosts) {
  const { id, name, config, state } = router
  const host = hosts.length > 1 ? hosts.find(each => each.id === state.activeHostId) : undefined
  return (
    <Branch isDotted={via === undefined}>
      <Box icon={<RouterIcon aria-hidden />} name={name} href={paths.router(id)} status={ROUTER_STATUS[state.status]}>
        <p>{['Router', via && `${externalAddress(router)} in ${via.name}`, host?.name].filter(Boolean).join(' · ')}</p>
        {config.loadBalancers.map(balancer => (
          <p key={balancer.id}>
            {balancer.name}: {serviceText(balancer.address, balancer)}
          </p>
        ))}
        {state.problem && <p>{state.problem}</p>}
      </Box>
      <Branches label={`Networks behind ${name}`}>
        {networks.map(node => (
          <NetworkBranch key={node.network.id} {...node} hosts={hosts} isRouted />
        ))}
        <VpnBranch routerId={id} />
      </Branches>
    </Branch>
  )
}

type Props = UplinkNode<Network, Vm, Router> & Hosts & { links: HostNetworkOverview['hosts'] | undefined }

/** An uplink with its routers, networks and their VMs, as nested lists that are drawn as a tree. */
export function TopologyTree({ name, isIsolated, networks, routers, hosts, links }: Props) {
  const isUsed = networks.length + routers.length > 0
  const title = name ?? MANAGEMENT_UPLINK
  const status = links && (name === null ? managementSummaryOf(links) : summaryOf(links, 'uplinks', name))
  return (
    <section aria-label={title} className="flex max-lg:flex-col lg:items-start lg:overflow-x-auto">
      <Box
        icon={<Cable aria-hidden />}
        name={title}
        href={isIsolated ? paths.networks() : paths.hostNetworks()}
        status={isIsolated ? undefined : status}
      >
        {isIsolated && <p>Only VMs connect these networks with others</p>}
        {!isUsed && <p>No VM network uses it</p>}
      </Box>
      {isUsed && (
        <Branches label={`Networks on ${title}`}>
          {networks.map(node => (
            <NetworkBranch key={node.network.id} {...node} hosts={hosts} />
          ))}
          {routers.map(node => (
            <RouterBranch key={node.router.id} {...node} hosts={hosts} />
          ))}
        </Branches>
      )}
    </section>
  )
}
