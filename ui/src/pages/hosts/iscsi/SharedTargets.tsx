import { useQuery } from '@tanstack/react-query'
import type { ClusterIscsi } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { clusterIscsi } from './cluster-iscsi.ts'
import { TARGET_STATES } from './target-states.ts'

type Target = ClusterIscsi['targets'][number]

/** The targets that all hosts of the cluster are connected to, with the state on each. */
export function SharedTargets() {
  const denied = useDenied('settings:write')
  const { hosts = [], targets = [] } = useQuery(clusterIscsi).data ?? {}
  const disconnect = useAction<Target>({
    title: ({ target }) => `Disconnect all hosts from ${target}`,
    run: ({ id }) => api('DELETE', '/cluster/iscsi/targets/{id}', { params: { id } }),
    refresh: [['hosts'], ['cluster'], ['tasks']],
  })
  const ask = async (target: Target) => {
    const message = 'All hosts lose access to the target’s disks. Their data is kept. Remove any pools on them first.'
    if (await confirm({ title: `Disconnect all hosts from ${target.target}?`, message, action: 'Disconnect' }))
      disconnect.mutate(target)
  }
  if (hosts.length < 2 || targets.length === 0) return null
  const names = new Map(hosts.map(({ id, name }) => [id, name]))
  return (
    <div className="border-t">
      <h3 className="px-4 pt-3 font-medium">All hosts</h3>
      <SimpleTable
        label="iSCSI targets of all hosts"
        head={['Target', 'Hosts', '']}
        empty=""
        rows={targets.map(each => ({
          key: each.id,
          cells: [
            <span key="target" className="font-mono text-xs">
              {each.target}
            </span>,
            <ul key="hosts" className="max-w-96 whitespace-normal">
              {each.hosts.map(({ id, state, problem }) => (
                <li key={id}>
                  {names.get(id)}: <StateBadge {...TARGET_STATES[state]} />
                  {problem && <p className="text-xs text-pretty text-ink-2">{problem}</p>}
                </li>
              ))}
            </ul>,
            <Button
              key="disconnect"
              size="sm"
              variant="ghost"
              aria-label={`Disconnect all hosts from ${each.target}`}
              disabledReason={denied}
              onClick={() => void ask(each)}
            >
              Disconnect all
            </Button>,
          ],
        }))}
      />
    </div>
  )
}
