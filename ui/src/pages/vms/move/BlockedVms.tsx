import { Notice } from '../../../ui/Notice.tsx'
import type { Candidate, MovePlan } from './move-plan.ts'

const SHOWN = 8

/** The VMs that cannot be migrated, and why. */
export function BlockedVms({ candidates, stays }: { candidates: readonly Candidate[]; stays: MovePlan['stays'] }) {
  const [only] = candidates
  if (only !== undefined && candidates.length === 1) {
    const { problem } = only.options
    if (problem === null) return null
    return (
      <Notice tone="warn" title={`${only.vm.name} cannot be migrated`}>
        {problem}
      </Notice>
    )
  }
  if (stays.length === 0) return null
  return (
    <Notice tone="warn" title={`${stays.length} of ${candidates.length} cannot be migrated`}>
      <ul className="flex flex-col gap-1">
        {stays.slice(0, SHOWN).map(({ name, reason }) => (
          <li key={name}>
            <span className="font-medium text-ink">{name}</span>: {reason}
          </li>
        ))}
        {stays.length > SHOWN && <li>and {stays.length - SHOWN} more</li>}
      </ul>
    </Notice>
  )
}
