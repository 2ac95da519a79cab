import { useQuery } from '@tanstack/react-query'
import { hostMaintenance } from '../../api/placement-queries.ts'
import type { MaintenanceOutlook } from '../../api/types.ts'
import { Notice } from '../../ui/Notice.tsx'
import { plural } from '../../util/units.ts'

type Vm = MaintenanceOutlook['vms'][number]

export const OUTCOMES: Record<Vm['outcome'], (vm: Vm) => string> = {
  moves: ({ hostName }) => `moves to ${hostName} while it runs.`,
  restarts: ({ hostName }) => `is shut down, and starts on ${hostName}.`,
  stays: () => 'is shut down until the maintenance ends.',
}

/** The VMs that do not simply move, each with the reason. */
function Others({ vms }: { vms: readonly Vm[] }) {
  return (
    <ul className="mt-1 flex max-h-48 flex-col gap-1 overflow-y-auto">
      {vms.map(vm => (
        <li key={vm.id}>
          <span className="font-medium">{vm.name}</span> {OUTCOMES[vm.outcome](vm)} {vm.reason}
        </li>
      ))}
    </ul>
  )
}

/** Says before a maintenance which virtual machines move to other hosts, and which cannot. */
export function MoveOutlook({ hostId }: { hostId: string }) {
  const { data } = useQuery(hostMaintenance(hostId))
  if (data === undefined) return <p role="status">Checking which virtual machines can move…</p>
  const others = data.vms.filter(({ outcome }) => outcome !== 'moves')
  const moving = data.vms.length - others.length
  if (data.vms.length === 0) return null
  return (
    <>
      {moving > 0 && <p>{`${plural(moving, 'VM')} can move while running.`}</p>}
      {others.length > 0 && (
        <Notice tone="warn" title="These cannot move while they run">
          <Others vms={others} />
        </Notice>
      )}
    </>
  )
}

/** The VMs that are off because of the present maintenance. */
export function KeptOff({ hostId }: { hostId: string }) {
  const names = useQuery(hostMaintenance(hostId)).data?.vms.map(({ name }) => name) ?? []
  return names.length === 0 ? null : <> Shut down until it ends: {names.join(', ')}.</>
}
