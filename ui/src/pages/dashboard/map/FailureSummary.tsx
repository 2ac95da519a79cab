import type { UseQueryResult } from '@tanstack/react-query'
import { Unplug } from 'lucide-react'
import { Fragment } from 'react'
import type { AffectedVm, FailurePreview } from '../../../../../mgmt/api-types.ts'
import { toFailure } from '../../../api/errors.ts'
import { Link } from '../../../components/Link.tsx'
import { Button } from '../../../ui/Button.tsx'
import { paths } from '../../../util/paths.ts'
import { plural } from '../../../util/units.ts'

const [REASONS, NAMES] = [4, 8]

type Outcome = Pick<FailurePreview, 'vms' | 'keepsQuorum'>

function sentenceOf({ vms, keepsQuorum }: Outcome): string {
  const part = (outcome: AffectedVm['outcome'], one: string, several: string) => {
    const count = vms.filter(vm => vm.outcome === outcome).length
    return count === 0 ? [] : [`${plural(count, 'VM')} ${count === 1 ? one : several}`]
  }
  const effects = [
    ...part('restarts', 'restarts on another host', 'restart on other hosts'),
    ...part('stops', 'stays down', 'stay down'),
    ...part('pauses', 'on another host is paused', 'on other hosts are paused'),
  ]
  const quorum = keepsQuorum ? ' The cluster keeps quorum.' : ' The cluster loses quorum and becomes read-only.'
  return `${effects.join(', ') || 'No VM is affected'}.${keepsQuorum === null ? '' : quorum}`
}

/** The VMs that do not restart, grouped by the reason. */
function Reasons({ vms }: Pick<FailurePreview, 'vms'>) {
  const groups = [
    ...Map.groupBy(
      vms.filter(({ reason }) => reason !== null),
      ({ reason }) => reason,
    ),
  ].sort(([, a], [, b]) => b.length - a.length)
  return (
    <ul className="text-ink-2">
      {groups.slice(0, REASONS).map(([reason, group]) => (
        <li key={reason}>
          {group.slice(0, NAMES).map(({ id, name }, index) => (
            <Fragment key={id}>
              {index > 0 && ', '}
              <Link href={paths.vm(id)} className="text-ink underline">
                {name}
              </Link>
            </Fragment>
          ))}
          {group.length > NAMES && ` and ${group.length - NAMES} more`}: {reason}
        </li>
      ))}
      {groups.length > REASONS && <li>The tiles of the other VMs give their reasons.</li>}
    </ul>
  )
}

type Props = { subject: string; query: Pick<UseQueryResult<Outcome>, 'data' | 'error'>; onClose: () => void }

/** The failure that the map previews. It stays in sight while a large map is scrolled. */
export function FailureSummary({ subject, query: { data, error }, onClose }: Props) {
  return (
    <section
      aria-label="Failure preview"
      className="z-20 flex items-start gap-2.5 rounded-md bg-info-soft px-3 py-2.5 max-md:max-h-40 max-md:overflow-y-auto sticky bottom-2 shadow-pop"
    >
      <Unplug aria-hidden className="mt-0.5 size-4 shrink-0 text-info" />
      <div className="min-w-0 flex-1 wrap-anywhere">
        <p role="status">
          <span className="font-medium">If {subject} fails:</span>{' '}
          {error ? toFailure(error).message : data ? sentenceOf(data) : 'Calculating…'}
        </p>
        {data && !error && <Reasons vms={data.vms} />}
      </div>
      <Button size="sm" onClick={onClose}>
        Close preview
      </Button>
    </section>
  )
}
