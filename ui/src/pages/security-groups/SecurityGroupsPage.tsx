import { useQuery } from '@tanstack/react-query'
import { Lock, Plus, Route, ShieldCheck } from 'lucide-react'
import { useMemo, useState } from 'react'
import type { SecurityGroup, SecurityRule } from '../../../../mgmt/api-types.ts'
import { useProjects } from '../../api/access-queries.ts'
import { useDenied, useMayEverywhere } from '../../api/can.ts'
import { securityQueries } from '../../api/security-queries.ts'
import { withProjectNames } from '../../api/shown-names.ts'
import { Link, useNavigateTo } from '../../components/Link.tsx'
import { usePage } from '../../components/page.ts'
import { QueryError } from '../../components/QueryState.tsx'
import type { Column } from '../../table/columns.ts'
import { DataTable } from '../../table/DataTable.tsx'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { GroupDialog } from './GroupDialog.tsx'
import { MandatoryGroupDialog } from './MandatoryGroupDialog.tsx'
import { modeViewOf } from './security-view.ts'

const COUNT = { width: '8rem', align: 'right', search: false } as const
const rulesOf = (direction: SecurityRule['direction']) => (group: SecurityGroup) =>
  group.config.rules.filter(rule => rule.direction === direction).length

const COLUMNS: readonly Column<SecurityGroup>[] = [
  {
    id: 'name',
    header: 'Name',
    value: group => group.name,
    cell: group => (
      <Link href={paths.securityGroup(group.id)} className="truncate font-medium hover:underline">
        {group.name}
      </Link>
    ),
  },
  {
    id: 'mode',
    header: 'Mode',
    width: '7rem',
    value: group => modeViewOf(group).label,
    cell: group => <StateBadge {...modeViewOf(group)} />,
  },
  { id: 'tags', header: 'Tags', from: 'lg', value: group => group.config.tags.join(', ') },
  { id: 'members', header: 'VMs', ...COUNT, width: '4.5rem', value: group => group.state.members },
  { id: 'inbound', header: 'Inbound rules', ...COUNT, from: 'md', value: rulesOf('inbound') },
  { id: 'outbound', header: 'Outbound rules', ...COUNT, from: 'md', value: rulesOf('outbound') },
]

export function SecurityGroupsPage() {
  usePage('Security groups')
  const query = useQuery(securityQueries.groups())
  const projects = useProjects()
  const rows = useMemo(() => query.data && withProjectNames(query.data, projects), [query.data, projects])
  const [creating, setCreating] = useState<'ordinary' | 'mandatory' | null>(null)
  const denied = useDenied('networks:write')
  const isAdministrator = useMayEverywhere('networks:write')
  const mayTrace = useMayEverywhere('networks:read')
  const go = useNavigateTo()
  if (query.isError && query.data === undefined) return <QueryError query={query} what="the security groups" page />
  const create = (
    <Button variant="primary" icon={<Plus />} disabledReason={denied} onClick={() => setCreating('ordinary')}>
      Create security group
    </Button>
  )
  return (
    <>
      <PageHeader
        title="Security groups"
        actions={
          <>
            {mayTrace && (
              <Button icon={<Route />} onClick={() => go(paths.networkTrace())}>
                Trace a connection
              </Button>
            )}
            {isAdministrator && (
              <Button icon={<Lock />} disabledReason={denied} onClick={() => setCreating('mandatory')}>
                Create mandatory group
              </Button>
            )}
            {create}
          </>
        }
      />
      <DataTable<SecurityGroup>
        label="Security groups"
        columns={COLUMNS}
        rows={rows}
        getRowId={group => group.id}
        rowLabel={group => group.name}
        onOpen={group => go(paths.securityGroup(group.id))}
        initialSort={{ id: 'name', desc: false }}
        empty={
          <EmptyState icon={<ShieldCheck />} title="No security groups yet" actions={create}>
            A security group is a firewall in front of each of its VMs, also between VMs in the same network. VMs in no
            group are not filtered.
          </EmptyState>
        }
      />
      {creating === 'ordinary' && <GroupDialog onClose={() => setCreating(null)} />}
      {creating === 'mandatory' && <MandatoryGroupDialog onClose={() => setCreating(null)} />}
    </>
  )
}
