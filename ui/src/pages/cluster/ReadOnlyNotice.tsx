import { useQuery } from '@tanstack/react-query'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { highAvailability } from '../../api/failover-queries.ts'
import type { Cluster, TaskAccepted } from '../../api/types.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Notice } from '../../ui/Notice.tsx'

/** Explains why nothing can be changed, and offers a solution when the other hosts are lost. */
export function ReadOnlyNotice({ cluster }: { cluster: Cluster }) {
  const denied = useDenied('settings:write')
  const isProtecting = useQuery(highAvailability()).data?.enabled
  const go = useAction({
    title: 'Continue without the others',
    run: () => api<TaskAccepted>('POST', '/cluster/actions/continue-alone', { body: { confirmName: cluster.name } }),
    refresh: [['members'], ['tasks']],
  })
  if (cluster.readOnlyReason === null) return null
  const ask = async () => {
    const lost = cluster.members.filter(member => member.status === 'unreachable').map(member => member.name)
    const message =
      `The cluster continues with the hosts that respond. Only do this when ${lost.join(', ') || 'the others'} will ` +
      'not return soon. Hosts that do return follow automatically, with their VMs. Accounts, API tokens and bridged ' +
      'networks that were changed there in the meantime are lost.'
    const title = 'Continue without the others?'
    if (await confirm({ title, message, action: 'Continue', typeName: cluster.name })) go.mutate()
  }
  return (
    <Notice
      tone="bad"
      title="Changes are not possible at the moment"
      actions={
        <Button size="sm" disabledReason={denied} busy={go.isPending} onClick={() => void ask()}>
          Continue without the others
        </Button>
      }
    >
      {cluster.readOnlyReason} Virtual machines keep running, and can be started and stopped
      {isProtecting && ', except those that high availability protects: they are forced off until quorum is restored'}.
      Accounts, API tokens, networks and the configuration of virtual machines cannot be changed. Settings of a single
      host, such as its address, can, and are kept.
    </Notice>
  )
}
