import { Unplug } from 'lucide-react'
import type { ClusterMember } from '../../../../../mgmt/api-types.ts'
import { Link } from '../../../components/Link.tsx'
import { Button } from '../../../ui/Button.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { paths } from '../../../util/paths.ts'
import { MEMBER_TONES } from '../../cluster/cluster-labels.ts'

type Props = { witnesses: readonly ClusterMember[]; onWhatIf: (hostId: string) => void }

/** Hosts that vote, but run no VMs. */
export function Witnesses({ witnesses, onWhatIf }: Props) {
  return witnesses.map(({ id, name, status }) => (
    <section
      key={id}
      aria-label={`Witness ${name}`}
      className="flex h-10 items-center gap-3 rounded-md border pr-1.5 pl-3"
    >
      <h3 className="min-w-0 truncate font-medium">
        <Link href={paths.host(id)} className="hover:underline">
          {name}
        </Link>
      </h3>
      <span className="text-xs text-ink-3">Witness</span>
      <span className="mr-auto text-xs">
        <StateBadge {...MEMBER_TONES[status]} />
      </span>
      {status !== 'unreachable' && (
        <Button
          size="sm"
          variant="ghost"
          icon={<Unplug />}
          aria-label={`${name}: What if it fails?`}
          onClick={() => onWhatIf(id)}
        >
          What if it fails?
        </Button>
      )}
    </section>
  ))
}
