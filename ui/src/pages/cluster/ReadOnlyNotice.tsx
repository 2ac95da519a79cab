import { useQuery } from '@tanstack/react-query'
import type { Cluster } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { highAvailability } from '../../api/failover-queries.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Notice } from '../../ui/Notice.tsx'

/** Explains why the cluster is read-only, and offers to force quorum when the other hosts are lost. */
export function ReadOnlyNotice({ cluster }: { cluster: Cluster }) {
  const denied = useDenied('settings:write')
  const isProtecting = useQuery(highAvailability()).data?.enabled
  const go = useAction({
    title: 'Force quorum',
    run: () => api('POST', '/cluster/actions/continue-alone', { body: { confirmName: cluster.name } }),
    refresh: [['members'], ['tasks']],
  })
  if (cluster.readOnlyReason === null) return null
  const ask = async () => {
    const lost = cluster.members.filter(member => member.status === 'unreachable').map(member => member.name)
    const message =
      'The cluster continues with only the hosts that are responding. Do this only if ' +
      `${lost.join(', ') || 'the others'} will not be back soon. Hosts that come back rejoin automatically, with ` +
      'their VMs. Changes made on them to accounts, API tokens and bridged networks in the meantime are lost.'
    const title = 'Force quorum without the other hosts?'
    if (await confirm({ title, message, action: 'Continue', typeName: cluster.name })) go.mutate()
  }
  return (
    <Notice
      tone="bad"
      title="The cluster is read-only"
      actions={
        <Button size="sm" disabledReason={denied} busy={go.isPending} onClick={() => void ask()}>
          Force quorum
        </Button>
      }
    >
      {cluster.readOnlyReason} Virtual machines keep running, and can be started and stopped
      {isProtecting && ', except those protected by high availability, which are paused until quorum is restored'}.
      Accounts, API tokens, networks and VM configurations cannot be changed. Host settings, such as the address, can
      still be changed and are kept.
    </Notice>
  )
}
