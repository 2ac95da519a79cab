import type { Backup } from '../../../../mgmt/api-types.ts'
import { Badge } from '../../ui/Badge.tsx'
import { plural } from '../../util/units.ts'
import { originOf } from './backup-labels.ts'

/** What sets a backup apart from the others of its VM. */
export function BackupBadges({ backup }: { backup: Backup }) {
  const { hold, installation, lineage, excludedDisks, expires } = backup
  return (
    <span className="flex flex-wrap gap-1 pt-0.5 empty:hidden">
      {hold && (
        <span className="flex" title={hold.reason}>
          <Badge tone="info">On hold</Badge>
        </span>
      )}
      {expires && <Badge tone="warn">Expires at the next maintenance</Badge>}
      {lineage === 'inherited' && <Badge>Before the takeover</Badge>}
      {lineage === 'inherited' && installation && <Badge>From {installation.name}</Badge>}
      {lineage === 'other' && <Badge tone="warn">From {originOf(backup)}</Badge>}
      {excludedDisks !== undefined && <Badge>{plural(excludedDisks, 'disk')} excluded</Badge>}
    </span>
  )
}
