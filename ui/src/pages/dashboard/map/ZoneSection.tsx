import { Unplug } from 'lucide-react'
import type { ReactNode } from 'react'
import type { MapHost } from '../../../../../mgmt/api-types.ts'
import { Button } from '../../../ui/Button.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { plural } from '../../../util/units.ts'

type Props = {
  /** Undefined for the hosts without one. */
  zone: string | undefined
  hosts: readonly MapHost[]
  /** The map shows what happens if this zone fails. */
  isFailing: boolean
  onWhatIf: () => void
  children: ReactNode
}

/** The cards of the hosts of one zone, under its name. */
export function ZoneSection({ zone, hosts, isFailing, onWhatIf, children }: Props) {
  const title = zone === undefined ? 'No zone' : `Zone ${zone}`
  const isDown = hosts.every(({ status }) => status === 'offline')
  return (
    <section aria-label={title} className="not-first:mt-2">
      <div className="flex h-9 items-center gap-3">
        <span className="min-w-0 truncate font-medium">{title}</span>
        <span className="text-xs whitespace-nowrap text-ink-3">{plural(hosts.length, 'host')}</span>
        {isDown && <StateBadge tone="bad" label="Not responding" />}
        {zone !== undefined && !isDown && (
          <Button
            size="sm"
            variant={isFailing ? 'default' : 'ghost'}
            icon={<Unplug />}
            aria-label={`${title}: What if it fails?`}
            aria-pressed={isFailing}
            onClick={onWhatIf}
          >
            What if it fails?
          </Button>
        )}
      </div>
      {children}
    </section>
  )
}
