import { useQuery } from '@tanstack/react-query'
import { useParams } from '@tanstack/react-router'
import { Pencil, Route, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Router } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import type { Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { routerQueries } from '../../api/router-queries.ts'
import { confirmDeletion } from '../../components/confirm-deletion.tsx'
import { TextLink, useNavigateTo } from '../../components/Link.tsx'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { PropertiesTable } from '../../ui/PropertiesTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { segmentOf } from '../networks/network-view.ts'
import { FloatingIps } from './FloatingIps.tsx'
import { LoadBalancers } from './LoadBalancers.tsx'
import { PortForwards } from './PortForwards.tsx'
import { RouterDialog } from './RouterDialog.tsx'
import { routerApi } from './router-api.ts'
import { ROUTER_STATUS } from './router-view.ts'
import { StaticRoutes } from './StaticRoutes.tsx'
import { VirtualAddresses } from './VirtualAddresses.tsx'
import { VpnCards } from './vpn/VpnCards.tsx'

type Props = { router: Tagged<Router> }

function Actions({ router }: Props) {
  const { id, name } = router
  const [editing, setEditing] = useState(false)
  const denied = useDenied('networks:write')
  const go = useNavigateTo()
  const remove = useAction({
    title: `Delete ${name}`,
    run: () => routerApi.delete(id),
    done: `${name} deleted`,
    refresh: [['routers', 'list']],
    onSuccess: () => go(paths.routers()),
  })
  const ask = async () => {
    const message =
      'Its networks no longer reach each other. Its load balancers, floating IP addresses, port forwards and routes are deleted.'
    if (await confirmDeletion('routers', router, { message, typeName: name })) remove.mutate()
  }
  return (
    <>
      <Button icon={<Route />} onClick={() => go(paths.networkTrace())}>
        Trace a connection
      </Button>
      <Button icon={<Pencil />} disabledReason={denied} onClick={() => setEditing(true)}>
        Edit
      </Button>
      <Button
        variant="danger-ghost"
        icon={<Trash2 />}
        busy={remove.isPending}
        disabledReason={denied}
        onClick={() => void ask()}
      >
        Delete
      </Button>
      {editing && <RouterDialog existing={router} onClose={() => setEditing(false)} />}
    </>
  )
}

function Properties({ router: { config, state } }: Props) {
  const { uplink, networkIds, preferredHostId, description } = config
  const networks = useQuery(queries.allNetworks()).data ?? []
  const hosts = useQuery(queries.hosts()).data ?? []
  const linksTo = (ids: readonly string[]) =>
    networks
      .filter(({ id }) => ids.includes(id))
      .map(network => (
        <span key={network.id} className="flex min-h-6 items-baseline gap-2">
          <TextLink href={paths.network(network.id)}>{network.name}</TextLink>
          <span className="text-ink-2">{segmentOf(network)}</span>
        </span>
      ))
  const hostName = (hostId: string | null) => hosts.find(({ id }) => id === hostId)?.name
  return (
    <Card title="Properties">
      <PropertiesTable
        columns={2}
        items={[
          { label: 'Networks', value: linksTo(networkIds) },
          { label: 'Uplink network', value: uplink ? linksTo([uplink.networkId]) : 'None' },
          uplink && { label: 'External address', value: uplink.address },
          uplink && { label: 'Gateway', value: uplink.gateway },
          uplink && { label: 'NAT', value: uplink.nat === false ? 'Disabled: VMs keep their addresses' : 'Enabled' },
          uplink?.ipv6 ? { label: 'IPv6 address', value: uplink.ipv6.address } : null,
          uplink?.ipv6 ? { label: 'IPv6 gateway', value: uplink.ipv6.gateway } : null,
          uplink && { label: 'Active host', value: hostName(state.activeHostId) ?? 'None' },
          uplink && { label: 'Preferred host', value: hostName(preferredHostId) ?? 'Automatic' },
          description === '' ? null : { label: 'Description', value: description },
        ]}
      />
    </Card>
  )
}

function RouterView({ router }: Props) {
  const { status, problem } = router.state
  return (
    <>
      <PageHeader
        title={router.name}
        meta={<StateBadge {...ROUTER_STATUS[status]} />}
        actions={<Actions router={router} />}
      />
      <div className="flex flex-col gap-4 border-t p-5">
        {problem && (
          <Notice tone={status === 'down' ? 'bad' : 'warn'} title="This router needs attention">
            {problem}
          </Notice>
        )}
        <Properties router={router} />
        <LoadBalancers router={router} />
        <FloatingIps router={router} />
        <VirtualAddresses router={router} />
        <PortForwards router={router} />
        <StaticRoutes router={router} />
        <VpnCards router={router} />
      </div>
    </>
  )
}

/** A router with its load balancers, addresses, forwards, routes and VPN. */
export function RouterPage() {
  const { id } = useParams({ strict: false })
  const query = useQuery(routerQueries.one(id ?? ''))
  usePage(query.data?.name ?? 'Router', [{ label: 'Routers', href: paths.routers() }])
  return (
    <QueryState query={query} what="the router" page back={{ label: 'All routers', href: paths.routers() }}>
      {router => <RouterView router={router} />}
    </QueryState>
  )
}
