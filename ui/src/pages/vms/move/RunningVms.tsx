import type { MovePlan } from './move-plan.ts'

const REASONS = 3

/** Which running VMs are live-migrated, and which are shut down. */
export function RunningVms({ plan: { live, shutDown } }: { plan: MovePlan }) {
  const [first] = shutDown
  return (
    <>
      {live.length > 0 && (
        <p className="text-ink-2">
          {live.length === 1 ? `${live[0]?.vm.name} keeps` : `${live.length} VMs keep`} running (live migration).
        </p>
      )}
      {first !== undefined && (
        <div className="text-ink-2">
          <p>
            {shutDown.length === 1 ? `${first.name} is running. It` : `${shutDown.length} VMs are running. Each`} will
            be shut down, migrated, and started again.
          </p>
          <ul>
            {shutDown.slice(0, REASONS).map(({ name, reason }) => (
              <li key={name}>
                {name} cannot be live-migrated. {reason}
              </li>
            ))}
            {shutDown.length > REASONS && <li>The same applies to {shutDown.length - REASONS} more.</li>}
          </ul>
        </div>
      )}
    </>
  )
}
