import { useQuery } from '@tanstack/react-query'
import { Plus, Repeat } from 'lucide-react'
import { useState } from 'react'
import { useDenied, useMayEverywhere } from '../../../api/can.ts'
import { TextLink } from '../../../components/Link.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { Button } from '../../../ui/Button.tsx'
import { EmptyState } from '../../../ui/EmptyState.tsx'
import { paths } from '../../../util/paths.ts'
import { ReplicateVms } from './ReplicateVms.tsx'
import { ReplicationTable } from './ReplicationTable.tsx'
import { replicationQueries } from './replication-queries.ts'

export function ReplicationTab() {
  const query = useQuery(replicationQueries.list())
  const denied = useDenied('backups:write')
  const [isCreating, setCreating] = useState(false)
  const create = (
    <Button icon={<Plus />} disabledReason={denied} onClick={() => setCreating(true)}>
      Replicate VMs
    </Button>
  )
  return (
    <div className="flex h-full flex-col gap-3 overflow-y-auto p-5">
      <QueryState query={query} what="the replications">
        {replications =>
          replications.length === 0 ? (
            <EmptyState icon={<Repeat />} title="No VM is replicated" actions={create}>
              Replication sends the changes of a VM to a standby VM on another host or site, every 30 seconds.{' '}
              <TextLink href={paths.help('replication')}>About replication</TextLink>
            </EmptyState>
          ) : (
            <>
              <div className="flex justify-end">{create}</div>
              <ReplicationTable replications={replications} />
            </>
          )
        }
      </QueryState>
      {isCreating && <ReplicateVms onClose={() => setCreating(false)} />}
    </div>
  )
}

/** On the page of a VM; nothing unless it is replicated. */
export function VmReplication({ vmId }: { vmId: string }) {
  const { data = [] } = useQuery({ ...replicationQueries.list(), enabled: useMayEverywhere('backups:read') })
  const own = data.filter(({ config }) => config.vmId === vmId)
  if (own.length === 0) return null
  return (
    <div className="px-5 pt-5">
      <ReplicationTable replications={own} />
    </div>
  )
}
