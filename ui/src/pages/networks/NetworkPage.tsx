import { useQuery } from '@tanstack/react-query'
import { useParams } from '@tanstack/react-router'
import { Pencil, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Network } from '../../../../mgmt/api-types.ts'
import type { DhcpOptions } from '../../../../mgmt/src/network/dhcp/options.rules.ts'
import { mtuOf } from '../../../../mgmt/src/network/overlay/mtu.rules.ts'
import { hasSubnet, isTunnelled } from '../../../../mgmt/src/network/type.rules.ts'
import { useDenied } from '../../api/can.ts'
import type { Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { routerQueries } from '../../api/router-queries.ts'
import { useShownNames } from '../../api/useShownNames.ts'
import { Ago } from '../../components/Ago.tsx'
import { confirmDeletion } from '../../components/confirm-deletion.tsx'
import { TextLink, useNavigateTo } from '../../components/Link.tsx'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Badge } from '../../ui/Badge.tsx'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { PropertiesTable } from '../../ui/PropertiesTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { TransferButton } from '../projects/TransferButton.tsx'
import { ConnectedVms } from './ConnectedVms.tsx'
import { Leases } from './Leases.tsx'
import { NetworkPanel } from './NetworkPanel.tsx'
import { networkApi } from './network-api.ts'
import { rangeOf, STATUS_VIEWS, segmentOf, TYPE_LABELS } from './network-view.ts'

/** A network with its VMs and leases. */
export function NetworkPage() {
  const { id } = useParams({ strict: false })
  const query = useQuery(queries.network(id ?? ''))
  const shown = useShownNames('networks')
  const title = query.data ? shown(query.data).name : 'Network'
  usePage(title, [{ label: 'Networks', href: paths.networks() }])
  return (
    <QueryState query={query} what="the network" page back={{ label: 'All networks', href: paths.networks() }}>
      {network => <NetworkView network={network} title={title} />}
    </QueryState>
  )
}

function Actions({ network }: { network: Tagged<Network> }) {
  const [editing, setEditing] = useState(false)
  const denied = useDenied('networks:write')
  const go = useNavigateTo()
  const remove = useAction({
    title: `Delete ${network.name}`,
    run: () => networkApi.delete(network.id),
    done: `${network.name} deleted`,
    refresh: [['networks', 'list']],
    onSuccess: () => go(paths.networks()),
  })
  const askToConfirm = async () => {
    const message = 'No VM uses it. Its settings and leases are lost.'
    if (await confirmDeletion('networks', network, { message })) remove.mutate()
  }
  return (
    <>
      <Button icon={<Pencil />} disabledReason={denied} onClick={() => setEditing(true)}>
        Edit
      </Button>
      {!network.state.builtIn && <TransferButton kind="networks" items={[network]} />}
      <Button
        variant="danger-ghost"
        icon={<Trash2 />}
        busy={remove.isPending}
        disabledReason={denied ?? (network.state.builtIn ? 'This built-in network cannot be deleted' : null)}
        onClick={() => void askToConfirm()}
      >
        Delete
      </Button>
      {editing && <NetworkPanel existing={network} onClose={() => setEditing(false)} />}
    </>
  )
}

const dhcpProperties = ({ domain, searchDomains, bootFile, bootServer }: DhcpOptions) =>
  [
    { label: 'Domain', value: domain },
    { label: 'Search domains', value: searchDomains?.join(', ') },
    { label: 'Boot file', value: bootFile },
    { label: 'Boot server', value: bootServer },
  ].filter(({ value }) => value)

function NetworkView({ network, title }: { network: Tagged<Network>; title: string }) {
  const { config, state } = network
  const router = useQuery(routerQueries.all()).data?.find(each => each.config.networkIds.includes(network.id))
  return (
    <>
      <PageHeader
        title={title}
        meta={
          <>
            <StateBadge {...STATUS_VIEWS[state.status]} />
            <Badge>{TYPE_LABELS[config.type]}</Badge>
          </>
        }
        actions={<Actions network={network} />}
      />
      <div className="flex flex-col gap-4 border-t p-5">
        {state.problem && (
          <Notice tone="warn" title="This network needs attention">
            {state.problem}
          </Notice>
        )}
        <Card title="Properties">
          <PropertiesTable
            columns={2}
            items={[
              config.type === 'bridged'
                ? { label: 'VLAN', value: config.trunk ? segmentOf(network) : (config.vlan ?? 'None (untagged only)') }
                : { label: 'Subnet', value: hasSubnet(config) ? config.subnet : 'Set by the guests' },
              config.type === 'overlay' ? { label: 'IPv6 prefix', value: config.subnet6 ?? 'None' } : null,
              config.type === 'bridged' ? { label: 'Uplink', value: config.uplink ?? 'Management uplink' } : null,
              { label: 'Bridge', value: <span className="font-mono text-xs">{state.bridge}</span> },
              { label: 'Gateway', value: state.gateway },
              router
                ? { label: 'Router', value: <TextLink href={paths.router(router.id)}>{router.name}</TextLink> }
                : null,
              config.type === 'nat' ? { label: 'DHCP range', value: rangeOf(network) ?? 'Off' } : null,
              hasSubnet(config)
                ? {
                    label: 'DNS servers',
                    value: config.dnsServers.length > 0 ? config.dnsServers.join(', ') : 'The host itself',
                  }
                : null,
              isTunnelled(config) ? { label: 'MTU', value: String(mtuOf(config)) } : null,
              ...('subnet' in config ? dhcpProperties(config) : []),
              title === network.name ? null : { label: 'Name in the API', value: network.name },
              { label: 'Created by', value: state.builtIn ? 'System' : 'User' },
              { label: 'Created', value: <Ago at={network.createdAt} /> },
              config.description === '' ? null : { label: 'Description', value: config.description },
            ]}
          />
        </Card>
        <ConnectedVms network={network} />
        {config.type === 'nat' && config.dhcp && <Leases network={network} />}
      </div>
    </>
  )
}
