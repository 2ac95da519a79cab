import { useQuery } from '@tanstack/react-query'
import { SearchX } from 'lucide-react'
import { useMemo, useState } from 'react'
import type { Network, SecurityGroup, Vm } from '../../../../mgmt/api-types.ts'
import { hostNetworks } from '../../api/host-network-queries.ts'
import { queries } from '../../api/queries.ts'
import { routerQueries } from '../../api/router-queries.ts'
import { securityQueries } from '../../api/security-queries.ts'
import { usePage, useSearchParam } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { Select } from '../../ui/Select.tsx'
import { paths } from '../../util/paths.ts'
import { byName } from '../../util/sort.ts'
import { TopologyTree } from './TopologyTree.tsx'
import { ALL_VMS, topologyOf, UNFILTERED } from './topology.ts'

type Props = { networks: readonly Network[]; vms: readonly Vm[]; groups: readonly SecurityGroup[] }

function Picture({ networks, vms, groups }: Props) {
  const [text, setText] = useState('')
  const [wanted, setGroup] = useSearchParam('group', ALL_VMS)
  const hosts = useQuery(queries.hosts()).data ?? []
  const overview = useQuery(hostNetworks()).data
  const routers = useQuery(routerQueries.all()).data
  const options = [
    { value: ALL_VMS, label: 'All VMs' },
    { value: UNFILTERED, label: 'VMs in no security group' },
    ...groups.toSorted(byName).map(({ id, name }) => ({ value: id, label: `Members of ${name}` })),
  ]
  const group = options.some(({ value }) => value === wanted) ? wanted : ALL_VMS
  const uplinks = overview?.config.uplinks
  const trees = useMemo(
    () =>
      topologyOf(
        { uplinks: uplinks?.map(({ name }) => name) ?? [], networks, vms, groups, routers: routers ?? [] },
        { text, group },
      ),
    [uplinks, networks, vms, groups, routers, text, group],
  )
  return (
    <div className="flex flex-col gap-5 border-t p-5">
      <div className="grid max-w-xl gap-4 sm:grid-cols-2">
        <Field label="Find a VM or network">
          <Input value={text} onChange={event => setText(event.target.value)} />
        </Field>
        <Field label="Show">
          <Select options={options} value={group} onChange={setGroup} />
        </Field>
      </div>
      {trees.map(tree => (
        <TopologyTree key={tree.name} {...tree} hosts={hosts} links={overview?.hosts} />
      ))}
      {trees.length === 0 && (
        <EmptyState icon={<SearchX />} title="Nothing matches">
          Enter another name, or show all VMs.
        </EmptyState>
      )}
    </div>
  )
}

/** Uplinks, routers, networks and VMs of the whole cluster, with their status and security groups. */
export function TopologyPage() {
  usePage('Topology', [{ label: 'Networks', href: paths.networks() }])
  const networksQuery = useQuery(queries.networks())
  const vmsQuery = useQuery(queries.vms())
  const groupsQuery = useQuery(securityQueries.allGroups())
  return (
    <>
      <PageHeader title="Topology" description="A dotted line reaches its uplink through NAT on the hosts." />
      <QueryState query={networksQuery} what="the networks">
        {networks => (
          <QueryState query={vmsQuery} what="the VMs">
            {vms => (
              <QueryState query={groupsQuery} what="the security groups">
                {groups => <Picture networks={networks} vms={vms} groups={groups} />}
              </QueryState>
            )}
          </QueryState>
        )}
      </QueryState>
    </>
  )
}
