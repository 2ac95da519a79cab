import { useQuery } from '@tanstack/react-query'
import { Activity, Pencil, Plus, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Bmc, Cluster, ClusterMember } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { bmcs, highAvailability } from '../../../api/failover-queries.ts'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Badge } from '../../../ui/Badge.tsx'
import { Card } from '../../../ui/Card.tsx'
import { RowButton } from '../../../ui/RowButton.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { BmcDialog, PROTOCOLS } from './BmcDialog.tsx'

function Status({ bmc }: { bmc: Bmc | undefined }) {
  if (bmc === undefined) return <span className="text-ink-3">Not configured</span>
  if (bmc.problem !== null)
    return <span className="block max-w-100 py-1 whitespace-normal text-bad">{bmc.problem}</span>
  return bmc.verified ? <Badge tone="ok">Ready</Badge> : <Badge tone="warn">Ready, identity not verified</Badge>
}

function Actions({ bmc, denied, onEdit }: { bmc: Bmc; denied: string | null; onEdit: () => void }) {
  const { hostId: id, hostName } = bmc
  const test = useAction({
    title: `Test the BMC of ${hostName}`,
    async run() {
      const result = await api('POST', '/cluster/members/{id}/bmc/actions/test', { params: { id }, body: {} })
      if (result.problem !== null) throw new Error(result.problem)
      return result
    },
    done: ({ testedFrom }) => `${testedFrom} reached the BMC of ${hostName}: the power is on`,
    refresh: [['members']],
  })
  const remove = useAction({
    title: `Remove the BMC of ${hostName}`,
    run: () => api('DELETE', '/cluster/members/{id}/bmc', { params: { id } }),
    refresh: [['members']],
  })
  const askToRemove = async () => {
    const message = 'Its password is deleted, and a failover of this host waits for the watchdog.'
    if (await confirm({ title: `Remove the BMC of ${hostName}?`, message, action: 'Remove' })) remove.mutate()
  }
  return (
    <span className="flex justify-end gap-1">
      <RowButton
        label={`Test the BMC of ${hostName}`}
        icon={<Activity />}
        disabledReason={denied}
        busy={test.isPending}
        onClick={() => test.mutate()}
      />
      <RowButton label={`Edit the BMC of ${hostName}`} icon={<Pencil />} disabledReason={denied} onClick={onEdit} />
      <RowButton
        label={`Remove the BMC of ${hostName}`}
        icon={<Trash2 />}
        disabledReason={denied}
        busy={remove.isPending}
        onClick={() => void askToRemove()}
      />
    </span>
  )
}

/** The management controllers through which failed hosts are powered off. */
export function BmcCard({ cluster }: { cluster: Cluster }) {
  const denied = useDenied('settings:write') ?? cluster.readOnlyReason
  const items = useQuery(bmcs()).data?.items
  const isEnabled = useQuery(highAvailability()).data?.enabled
  const [edited, setEdited] = useState<ClusterMember>()
  if (items === undefined || (items.length === 0 && !isEnabled)) return null
  const bmcOf = ({ id }: ClusterMember) => items.find(({ hostId }) => hostId === id)
  const toRow = (member: ClusterMember) => {
    const [bmc, edit] = [bmcOf(member), () => setEdited(member)]
    const cells = [
      <span key="name" className="font-medium">
        {member.name}
      </span>,
      bmc ? PROTOCOLS[bmc.protocol] : '–',
      bmc?.address ?? '–',
      <Status key="status" bmc={bmc} />,
      bmc ? (
        <Actions key="actions" bmc={bmc} denied={denied} onEdit={edit} />
      ) : (
        <span key="add" className="flex justify-end">
          <RowButton label={`Add the BMC of ${member.name}`} icon={<Plus />} disabledReason={denied} onClick={edit} />
        </span>
      ),
    ]
    return { key: member.id, cells }
  }
  return (
    <Card title="BMC fencing" padded={false}>
      <p className="border-b px-4 py-3 text-ink-2">
        Optional. With high availability, a host that stops responding for 7 seconds is powered off through its
        management controller (iDRAC, iLO, XClarity), which shortens the failover to about 15 seconds. This also stops
        its unprotected VMs.
      </p>
      <SimpleTable
        label="BMCs"
        head={['Host', 'Protocol', 'Address', 'Status', '']}
        empty="There are no hosts."
        rows={cluster.members.filter(member => member.role !== 'witness' || bmcOf(member)).map(toRow)}
      />
      {edited && <BmcDialog member={edited} saved={bmcOf(edited)} onClose={() => setEdited(undefined)} />}
    </Card>
  )
}
