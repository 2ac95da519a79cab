import { useQuery } from '@tanstack/react-query'
import { hostMaintenance } from '../../api/placement-queries.ts'
import { Notice } from '../../ui/Notice.tsx'
import { plural } from '../../util/units.ts'
import type { Group, MaintenancePlan } from './maintenance-plan.ts'

/** Further names are collapsed. */
const SHOWN = 6

export function Names({ names }: { names: readonly string[] }) {
  if (names.length <= SHOWN) return <p className="break-words text-ink-2">{names.join(', ')}</p>
  return (
    <details className="break-words text-ink-2">
      <summary>{`${names.slice(0, SHOWN).join(', ')} and ${names.length - SHOWN} more`}</summary>
      {names.slice(SHOWN).join(', ')}
    </details>
  )
}

function outcomeOf({ restarts, names: { length } }: Group): string {
  const verb = (one: string) => `${plural(length, 'VM')} ${one}${length === 1 ? 's' : ''}`
  return restarts ? `${verb('restart')} on another host.` : `${verb('stay')} off until the host exits maintenance mode.`
}

/** The API phrases each reason for a single VM. */
const reasonOf = ({ reason, names }: Group): string =>
  names.length === 1 ? reason : `For each: ${reason.replace(/^(It|Its|Only|No|There)\b/, word => word.toLowerCase())}`

/** Shows how many virtual machines maintenance mode will migrate, and why the others will be shut down. */
export function MaintenancePreview({ plan }: { plan: MaintenancePlan }) {
  const { migrated, shutDown, groups, targets } = plan
  if (migrated + shutDown === 0) return <p role="status">No virtual machines are running on this host.</p>
  const are = (count: number) => `${plural(count, 'VM')} ${count === 1 ? 'is' : 'are'}`
  return (
    <>
      <p role="status">
        {migrated === 0 ? 'No VM is' : are(migrated)} live-migrated,{' '}
        {shutDown === 0 ? 'none is shut down' : <strong>{are(shutDown)} shut down</strong>}.
        {targets.length > 0 && ` Disks are copied to ${targets.join(', ')}.`}
      </p>
      {shutDown > 0 && (
        <Notice tone="warn">
          <ul aria-label="Why VMs are shut down" className="flex flex-col gap-2">
            {groups.map(group => (
              <li key={`${group.restarts} ${group.reason}`}>
                <span className="font-medium text-ink">{outcomeOf(group)}</span> {reasonOf(group)}
                <Names names={group.names} />
              </li>
            ))}
          </ul>
        </Notice>
      )}
    </>
  )
}

/** The VMs that were shut down for maintenance. */
export function ShutDownVms({ hostId }: { hostId: string }) {
  const names = useQuery(hostMaintenance(hostId)).data?.vms.map(({ name }) => name) ?? []
  return names.length === 0 ? null : <> Shut down for maintenance: {names.join(', ')}.</>
}
