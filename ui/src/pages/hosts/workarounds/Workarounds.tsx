import { useQuery } from '@tanstack/react-query'
import type { Host } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { isOpenChange } from '../../../api/pending-change.ts'
import { queries } from '../../../api/queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { KernelCard } from './KernelCard.tsx'
import { TuningCard } from './TuningCard.tsx'

/** Settings that work around faults of hardware and drivers. */
export function Workarounds({ host }: { host: Host }) {
  const kernel = useQuery(queries.kernel(host.id))
  const tuning = useQuery(queries.interfaceTuning(host.id))
  const change = useQuery(queries.changes()).data?.find(({ hostId }) => hostId === host.id)
  const denied = useDenied('settings:write')
  const blocked = denied ?? (change && isOpenChange(change) ? 'Confirm or revert the pending change first' : null)
  const isOurs = change?.kind === 'kernel' || change?.kind === 'interface-tuning'
  return (
    <section aria-label="Workarounds" className="flex flex-col gap-4 pt-2">
      <div>
        <h2 className="font-medium">Workarounds</h2>
        <p className="text-ink-3">For faults of hardware or drivers. A change reverts unless you confirm it.</p>
      </div>
      {isOurs && change.status === 'reverted' && (
        <Notice tone="info" title={`Reverted: ${change.title}`}>
          The change was reverted because {change.reason}.
        </Notice>
      )}
      <QueryState query={kernel} what="the kernel settings">
        {data => <KernelCard host={host} kernel={data} blocked={blocked} />}
      </QueryState>
      <QueryState query={tuning} what="the settings of network interfaces">
        {data => <TuningCard host={host} tuning={data} blocked={blocked} />}
      </QueryState>
    </section>
  )
}
