import { type ReactNode, useState } from 'react'
import type { VmwareMappingItem } from '../../../../../mgmt/api-types.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { byName } from '../../../util/sort.ts'
import { plural } from '../../../util/units.ts'
import { MAPPING_STATUS } from '../statuses.ts'

/** A row can have a list of hundreds of networks. */
const ROWS_AT_ONCE = 25

type Props<Item> = {
  title: string
  items: readonly Item[]
  /** What the user has chosen, but not applied. */
  chosen?: Record<string, string> | undefined
  /** By default, the name of its counterpart. */
  control?: (item: Item) => ReactNode
  actions?: ReactNode
  children?: ReactNode
}

const isUndecided = ({ status }: VmwareMappingItem) => Number(status === 'undecided')

/** VMware's objects of one kind, each with what it becomes. Those that need a choice come first. */
export function MappingCard<Item extends VmwareMappingItem>(props: Props<Item>) {
  const { title, items, chosen = {}, control, actions, children } = props
  const [limit, setLimit] = useState(ROWS_AT_ONCE)
  const shown = items.toSorted((a, b) => isUndecided(b) - isUndecided(a) || byName(a, b)).slice(0, limit)
  return (
    <Card title={title} actions={actions} padded={false}>
      <ul className="divide-y">
        {shown.map(item => (
          <li key={item.ref} className="grid items-center gap-x-4 gap-y-1 px-4 py-2 md:grid-cols-[1fr_1fr_8rem]">
            <div className="min-w-0 wrap-anywhere">
              {item.name}
              <p className="text-xs text-ink-3">{[plural(item.vms, 'VM'), item.detail].filter(Boolean).join(' · ')}</p>
            </div>
            <div className="flex min-w-0 flex-col gap-1">
              {control?.(item) || item.target}
              {item.note && <p className="text-xs text-ink-3">{item.note}</p>}
            </div>
            <StateBadge {...MAPPING_STATUS[item.ref in chosen ? 'proposed' : item.status]} />
          </li>
        ))}
      </ul>
      {items.length > limit && (
        <Button className="m-4" onClick={() => setLimit(limit * 4)}>
          Show more of {items.length}
        </Button>
      )}
      <div className="border-t px-4 py-3 *:max-w-md empty:hidden">{children}</div>
    </Card>
  )
}
