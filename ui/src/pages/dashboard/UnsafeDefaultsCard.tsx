import { useQuery } from '@tanstack/react-query'
import type { UnsafeDefault } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { readItems } from '../../api/query.ts'
import { TextLink } from '../../components/Link.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { pathOf } from '../../util/paths.ts'

const KEY = ['members', 'unsafe-defaults']
const SHOWN = 8

function Finding({ finding: { id, title, remedy, resources, total } }: { finding: UnsafeDefault }) {
  const denied = useDenied('settings:write')
  const keep = useAction({
    title: 'Keep the default',
    run: () => api('POST', '/cluster/unsafe-defaults/actions/keep', { body: { finding: id } }),
    refresh: [KEY],
  })
  const ask = async () => {
    const message = `${title}. This stays so, and is not listed again.`
    if (await confirm({ title: 'Keep it as it is?', message, action: 'Keep', danger: false })) keep.mutate()
  }
  return (
    <li className="flex items-start gap-4 border-b px-4 py-2.5 last:border-b-0">
      <div className="flex min-w-0 flex-1 flex-col gap-0.5">
        <span className="font-medium">{title}</span>
        <span className="text-ink-2">{remedy}</span>
        <span className="flex flex-wrap gap-x-3 wrap-anywhere">
          {resources.slice(0, SHOWN).map(each => (
            <TextLink key={each.id} href={pathOf(each) ?? '/'}>
              {each.name}
            </TextLink>
          ))}
          {total > SHOWN && <span className="text-ink-2">and {total - SHOWN} more</span>}
        </span>
      </div>
      <Button
        size="sm"
        aria-label={`Keep as it is: ${title}`}
        disabledReason={denied}
        busy={keep.isPending}
        onClick={() => void ask()}
      >
        Keep as it is
      </Button>
    </li>
  )
}

/** What the defaults of earlier versions have left unsafe; nothing in a new installation. */
export function UnsafeDefaultsCard() {
  const enabled = useDenied('settings:read') === null
  const findings = useQuery({ ...readItems(KEY, '/cluster/unsafe-defaults'), enabled, staleTime: 0 }).data ?? []
  if (findings.length === 0) return null
  return (
    <Card title="Left unsafe by earlier versions" padded={false}>
      <ul>
        {findings.map(finding => (
          <Finding key={finding.id} finding={finding} />
        ))}
      </ul>
    </Card>
  )
}
