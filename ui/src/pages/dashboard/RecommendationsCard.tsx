import { ArrowRight } from 'lucide-react'
import type { Recommendation } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { TextLink } from '../../components/Link.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { paths } from '../../util/paths.ts'

const SHOWN = 3

/** The migrations that load balancing recommends; nothing while there are none. */
export function RecommendationsCard({ recommendations }: { recommendations: readonly Recommendation[] }) {
  const denied = useDenied('vms:write')
  const apply = useAction<string>({
    title: 'Apply the recommendation',
    run: vmId => api('POST', '/cluster/balancing/actions/apply', { body: { vmIds: [vmId] } }),
    refresh: [['members'], ['tasks'], ['vms']],
  })
  if (recommendations.length === 0) return null
  return (
    <Card
      title="Recommended migrations"
      padded={false}
      actions={
        <TextLink href={paths.cluster('balancing')} className="text-xs">
          {recommendations.length > SHOWN ? `View ${recommendations.length - SHOWN} more` : 'View all'}
        </TextLink>
      }
    >
      <ul>
        {recommendations.slice(0, SHOWN).map(({ vmId, vmName, fromName, toName, reason }) => (
          <li key={vmId} className="flex flex-wrap items-center gap-x-4 gap-y-1 border-b px-4 py-2 last:border-b-0">
            <TextLink href={paths.vm(vmId)} className="font-medium wrap-anywhere">
              {vmName}
            </TextLink>
            <span className="flex items-center gap-1.5">
              {fromName} <ArrowRight role="img" aria-label="to" className="size-3.5 text-ink-3" /> {toName}
            </span>
            <span className="min-w-0 flex-1 basis-60 text-ink-2">{reason}</span>
            <Button
              size="sm"
              aria-label={`Apply: migrate ${vmName} to ${toName}`}
              disabledReason={denied}
              busy={apply.isPending && apply.variables === vmId}
              onClick={() => apply.mutate(vmId)}
            >
              Apply
            </Button>
          </li>
        ))}
      </ul>
    </Card>
  )
}
