import { useQuery } from '@tanstack/react-query'
import type { Host } from '../../../../mgmt/api-types.ts'
import { queries } from '../../api/queries.ts'
import { Ago } from '../../components/Ago.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { hostBadge } from './host-state.ts'

/** A host that does not respond, and since when. */
function Silent({ host }: { host: Host }) {
  const members = useQuery(queries.cluster()).data?.members
  const since = members?.find(member => member.id === host.id && member.status === 'unreachable')?.since
  return (
    <span className="flex flex-wrap items-center gap-x-2">
      <StateBadge {...hostBadge(host.state)} />
      {since && <Ago at={since} />}
    </span>
  )
}

/** A host's status in a list, including a degraded boot mirror. */
export function HostStatus({ host }: { host: Host }) {
  const isOnline = host.state.status === 'online'
  const mirror = useQuery({ ...queries.mirror(host.id), enabled: isOnline })
  if (isOnline && mirror.data?.state === 'degraded') return <StateBadge tone="warn" label="Mirror degraded" />
  if (host.state.status === 'offline') return <Silent host={host} />
  return <StateBadge {...hostBadge(host.state)} />
}
