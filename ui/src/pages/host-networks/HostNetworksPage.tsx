import { useQuery } from '@tanstack/react-query'
import { Plus } from 'lucide-react'
import { useState } from 'react'
import type { HostNetworkOverview } from '../../../../mgmt/api-types.ts'
import { brokenPaths } from '../../../../mgmt/src/network/host-networks/paths/paths.rules.ts'
import { useDenied } from '../../api/can.ts'
import type { Tagged } from '../../api/client.ts'
import { withCurrent } from '../../api/current.ts'
import { hostNetworks } from '../../api/host-network-queries.ts'
import { isOpenChange } from '../../api/pending-change.ts'
import { queries } from '../../api/queries.ts'
import { usePage, useSearchParam } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { Select } from '../../ui/Select.tsx'
import { LastChange } from '../hosts/network/NetworkTab.tsx'
import { placeOf, proposeChange, readOverview } from './ChangePanel.tsx'
import { HostNetworkPanel } from './HostNetworkPanel.tsx'
import { type HostEntry, MANAGEMENT_UPLINK } from './host-network-view.ts'
import { HostNetworkTable, type Place, UplinkTable } from './LinkTables.tsx'
import { PathTable } from './PathTable.tsx'
import { TestCard } from './TestCard.tsx'
import { Topology } from './Topology.tsx'
import { UplinkPanel } from './UplinkPanel.tsx'

const DELETE_MESSAGES = {
  networks: 'The hosts lose their addresses in it. Storage that is reached only through this network goes offline.',
  uplinks: 'Its network interfaces become unused on all hosts.',
}

/** One notice for each fault of a host, with everything that it affects. */
function Problems({ hosts }: { hosts: readonly HostEntry[] }) {
  return hosts.flatMap(({ hostId, hostName, state }) => {
    const management = state?.management.problem ? [{ ...state.management, name: MANAGEMENT_UPLINK }] : []
    const links = [...management, ...(state?.uplinks ?? []), ...(state?.networks ?? [])]
    const unwell = links.filter(({ status }) => status !== 'active' && status !== 'unconfigured')
    return [...Map.groupBy(unwell, ({ problem }) => problem)].map(([problem, affected]) => (
      <Notice
        key={`${hostId} ${problem}`}
        tone="warn"
        title={`${affected.map(({ name }) => name).join(', ')} on ${hostName}`}
      >
        {problem}
      </Notice>
    ))
  })
}

/** One notice for each network in which hosts miss each other. */
function BrokenPaths({ hosts }: { hosts: readonly HostEntry[] }) {
  const broken = hosts.flatMap(({ hostName, state }) =>
    brokenPaths(state?.paths ?? []).map(path => ({ ...path, pair: [hostName, path.hostName].sort().join(' and ') })),
  )
  return [...Map.groupBy(broken, ({ network }) => network ?? 'the management network')].map(([network, paths]) => (
    <Notice key={network} tone="warn" title={`Hosts cannot reach each other over ${network}`}>
      Check the cables, switch ports and VLANs between {[...new Set(paths.map(({ pair }) => pair))].join('; ')}.
    </Notice>
  ))
}

function HostNetworks({ overview }: { overview: Tagged<HostNetworkOverview> }) {
  const { hosts, pending } = overview
  const config = pending ?? overview.config
  const networks = useQuery(queries.allNetworks()).data ?? []
  const last = useQuery(queries.changes())
    .data?.filter(({ kind }) => kind === 'host-networks')
    .toSorted((a, b) => b.createdAt.localeCompare(a.createdAt))[0]
  const isBusy = pending !== null || (last !== undefined && isOpenChange(last))
  const denied = useDenied('settings:write') ?? (isBusy ? 'Confirm or revert the pending change first' : null)
  const [hostId, setHostId] = useSearchParam('host', hosts[0]?.hostId ?? '')
  const host = hosts.find(each => each.hostId === hostId) ?? hosts[0]
  // A form keeps the version that it was opened with, in which its item has this place.
  const [open, setOpen] = useState<Place & { overview: Tagged<HostNetworkOverview> }>()
  const onEdit = (place: Place) => setOpen({ ...place, overview })
  const close = () => setOpen(undefined)
  const remove = useAction<Place & { overview: Tagged<HostNetworkOverview> }>({
    title: 'Change the host networks',
    run: ({ list, index, overview: seen }) =>
      withCurrent(readOverview, ({ config }, ifMatch) => {
        const place = placeOf(seen.config[list][index], config[list])
        return proposeChange({ ...config, [list]: config[list].toSpliced(place, 1) }, ifMatch)
      }),
    refresh: [['hosts']],
  })
  const askToDelete = async (place: Place) => {
    const title = `Delete ${config[place.list][place.index]?.name}?`
    const message = `${DELETE_MESSAGES[place.list]} The change is reverted unless you confirm it.`
    if (await confirm({ title, message, action: 'Delete' })) remove.mutate({ ...place, overview })
  }
  const table = { config, hosts, denied, onEdit, onDelete: (place: Place) => void askToDelete(place) }
  const create = (list: Place['list']) => ({
    icon: <Plus />,
    disabledReason: denied,
    onClick: () => onEdit({ list, index: config[list].length }),
  })
  return (
    <>
      <PageHeader
        title="Host networks"
        description="Uplinks, and the networks in which the hosts themselves have addresses."
        actions={
          <>
            <Button {...create('uplinks')}>Create uplink</Button>
            <Button variant="primary" {...create('networks')}>
              Create host network
            </Button>
          </>
        }
      />
      <div className="flex flex-col gap-4 border-t px-5 py-4">
        {last && <LastChange change={last} />}
        {pending !== null && (
          <Notice tone="info" title="This page shows the pending change">
            {config.networks.length > 0 ? 'Run the connectivity test' : 'Check the status of the uplinks'} before you
            confirm it.
          </Notice>
        )}
        <Problems hosts={hosts} />
        <BrokenPaths hosts={hosts} />
        <Card title="Networks" padded={false}>
          <HostNetworkTable {...table} />
        </Card>
        <Card title="Uplinks" padded={false}>
          <UplinkTable {...table} networks={networks} />
        </Card>
        <Card
          title="Topology"
          actions={
            hosts.length > 1 && (
              <Select
                aria-label="Host"
                options={hosts.map(each => ({ value: each.hostId, label: each.hostName }))}
                value={host?.hostId ?? ''}
                onChange={setHostId}
              />
            )
          }
        >
          {host?.state ? (
            <Topology hostId={host.hostId} state={host.state} config={config} networks={networks} />
          ) : (
            <p className="text-ink-2">{host?.problem}</p>
          )}
        </Card>
        {host?.state && host.state.paths.length > 0 && (
          <Card title={`Paths from ${host.hostName}`} padded={false}>
            <PathTable paths={host.state.paths} />
          </Card>
        )}
        {config.networks.length > 0 && <TestCard key={JSON.stringify(config)} networks={config.networks} />}
      </div>
      {open?.list === 'networks' && <HostNetworkPanel overview={open.overview} index={open.index} onClose={close} />}
      {open?.list === 'uplinks' && <UplinkPanel overview={open.overview} index={open.index} onClose={close} />}
    </>
  )
}

/** The uplinks and host networks of all hosts. */
export function HostNetworksPage() {
  usePage('Host networks')
  return (
    <QueryState query={useQuery(hostNetworks())} what="the host networks" page>
      {overview => <HostNetworks overview={overview} />}
    </QueryState>
  )
}
