import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Cluster } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { highAvailability } from '../../api/failover-queries.ts'
import { Button } from '../../ui/Button.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { ForceQuorumDialog } from './ForceQuorumDialog.tsx'

/** Explains what works while the cluster is read-only, and the ways out. The banner above it names the safest. */
export function ReadOnlyNotice({ cluster }: { cluster: Cluster }) {
  const denied = useDenied('settings:write')
  const isProtecting = useQuery(highAvailability()).data?.enabled
  const [isForcing, setForcing] = useState(false)
  return (
    <>
      <Notice
        tone="bad"
        title="The cluster is read-only"
        actions={
          <Button size="sm" disabledReason={denied} onClick={() => setForcing(true)}>
            Force quorum…
          </Button>
        }
      >
        {cluster.readOnlyReason} VMs on shared storage{' '}
        {isProtecting ? 'cannot be started' : 'do not start automatically, but you can start them'}. Host settings, such
        as the address, can still be changed. If a host has a new address, choose Reconnect next to it. If hosts are
        lost for good, force quorum, and then recover their VMs.
      </Notice>
      {isForcing && <ForceQuorumDialog cluster={cluster} onClose={() => setForcing(false)} />}
    </>
  )
}
