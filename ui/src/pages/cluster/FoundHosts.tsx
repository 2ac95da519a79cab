import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { FoundHost } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { queries } from '../../api/queries.ts'
import { Button } from '../../ui/Button.tsx'
import { AddHostDialog } from './AddHostDialog.tsx'
import { addressOf, foundTitle } from './found-hosts.ts'

/** Hosts on the network that are not members yet. Nothing is shown when there are none. */
export function FoundHosts() {
  const { data = [] } = useQuery(queries.foundHosts())
  const denied = useDenied('settings:write')
  const [adding, setAdding] = useState<FoundHost>()
  if (data.length === 0) return null
  return (
    <section aria-label={foundTitle(data.length)} className="border-b bg-info-soft px-5 py-3">
      <h2 className="font-medium">{foundTitle(data.length)}</h2>
      <ul className="mt-1">
        {data.map(host => (
          <li key={host.id} className="flex flex-wrap items-center gap-x-4 gap-y-1 py-1">
            <span className="font-medium">{host.name}</span>
            <span className="num text-ink-2">{addressOf(host)}</span>
            <span className="min-w-0 flex-1 truncate text-ink-2">
              {[host.model, `version ${host.version}`].filter(Boolean).join(', ')}
              {host.state === 'cluster' && `, belongs to the cluster ${host.clusterName ?? ''}`}
            </span>
            <Button
              size="sm"
              aria-label={`Add ${host.name}`}
              disabledReason={denied ?? (host.state === 'cluster' ? 'It must leave its cluster first' : null)}
              onClick={() => setAdding(host)}
            >
              Add
            </Button>
          </li>
        ))}
      </ul>
      {adding && <AddHostDialog found={adding} onClose={() => setAdding(undefined)} />}
    </section>
  )
}
