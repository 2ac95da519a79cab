import { useQuery } from '@tanstack/react-query'
import { useParams } from '@tanstack/react-router'
import { Pencil, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { NetworkAdapter, SecurityGroup } from '../../../../mgmt/api-types.ts'
import { useProjects } from '../../api/access-queries.ts'
import { useMayEverywhere } from '../../api/can.ts'
import type { Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { securityQueries } from '../../api/security-queries.ts'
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
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { AdapterTable } from './AdapterTable.tsx'
import { GroupDialog } from './GroupDialog.tsx'
import { LogCard } from './LogCard.tsx'
import { MandatoryGroupDialog } from './MandatoryGroupDialog.tsx'
import { RulesCard } from './RulesCard.tsx'
import { securityApi } from './security-api.ts'
import { modeViewOf } from './security-view.ts'
import { useGroupDenied } from './useGroupDenied.ts'

/** A security group with its rules, members and log. */
export function SecurityGroupPage() {
  const { id } = useParams({ strict: false })
  const query = useQuery(securityQueries.group(id ?? ''))
  const href = paths.securityGroups()
  usePage(query.data?.name ?? 'Security group', [{ label: 'Security groups', href }])
  return (
    <QueryState query={query} what="the security group" page back={{ label: 'All security groups', href }}>
      {group => <GroupView group={group} />}
    </QueryState>
  )
}

function Actions({ group }: { group: Tagged<SecurityGroup> }) {
  const [editing, setEditing] = useState(false)
  const denied = useGroupDenied(group)
  const { mandatory } = group.config
  const Dialog = mandatory ? MandatoryGroupDialog : GroupDialog
  const go = useNavigateTo()
  const remove = useAction({
    title: `Delete ${group.name}`,
    run: () => securityApi.delete(group.id),
    done: `${group.name} deleted`,
    refresh: [['security-groups', 'list']],
    onSuccess: () => go(paths.securityGroups()),
  })
  const ask = async () => {
    const message = mandatory
      ? 'Its rules no longer apply to the VMs of its projects, and are lost.'
      : 'It has no members. Its rules are lost.'
    if (await confirmDeletion('security-groups', group, { message })) remove.mutate()
  }
  return (
    <>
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
      {editing && <Dialog existing={group} onClose={() => setEditing(false)} />}
    </>
  )
}

const VM_COLUMN = {
  header: 'Virtual machine',
  cell: ({ vmId, vmName }: NetworkAdapter) => <TextLink href={paths.vm(vmId, 'hardware')}>{vmName}</TextLink>,
}

function MembersCard({ groupId }: { groupId: string }) {
  const query = useQuery(securityQueries.adapters({ securityGroupId: groupId }))
  const vms = useQuery(queries.allVms()).data ?? []
  return (
    <Card title="Members" padded={false}>
      <QueryState query={query} what="the members">
        {adapters => (
          <AdapterTable
            label="Members"
            adapters={adapters.toSorted((a, b) => a.vmName.localeCompare(b.vmName))}
            vms={vms}
            first={VM_COLUMN}
            empty="No network adapter is in this group. Choose Edit to add members."
          />
        )}
      </QueryState>
    </Card>
  )
}

function MandatoryNotice({ scope, projectIds }: NonNullable<SecurityGroup['config']['mandatory']>) {
  const names = useProjects()
    .flatMap(({ id, name }) => (projectIds.includes(id) ? name : []))
    .join(', ')
  const projects = scope === 'only' ? names || 'no project yet' : `all projects${names && ` except ${names}`}`
  return (
    <Notice tone="info" title={`Mandatory for ${projects}`}>
      Its rules come first. If none matches, the VM's other groups decide. Without any, the connection is allowed.
    </Notice>
  )
}

function GroupView({ group }: { group: Tagged<SecurityGroup> }) {
  const { mode, tags, description, mandatory } = group.config
  const seesAllProjects = useMayEverywhere('networks:read')
  return (
    <>
      <PageHeader
        title={group.name}
        meta={
          <>
            <StateBadge {...modeViewOf(group)} />
            {tags.map(tag => (
              <Badge key={tag}>{tag}</Badge>
            ))}
          </>
        }
        actions={<Actions group={group} />}
      />
      <div className="flex flex-col gap-4 border-t p-5">
        {description && <p className="text-ink-2">{description}</p>}
        {mandatory && seesAllProjects && <MandatoryNotice {...mandatory} />}
        {mode === 'log' && (
          <Notice tone="info" title="This group blocks nothing">
            The log shows what it would block. When nothing that you need appears there, choose Edit and then Enforce.
          </Notice>
        )}
        <RulesCard group={group} direction="inbound" />
        <RulesCard group={group} direction="outbound" />
        <MembersCard groupId={group.id} />
        {(!mandatory || seesAllProjects) && <LogCard groupId={group.id} />}
      </div>
    </>
  )
}
