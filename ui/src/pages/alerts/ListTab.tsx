import type { UseQueryResult } from '@tanstack/react-query'
import { Plus } from 'lucide-react'
import type { ReactNode } from 'react'
import { QueryState } from '../../components/QueryState.tsx'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'

type Props<T> = {
  title: string
  query: UseQueryResult<T[]>
  create: { label: string; denied: string | null; onClick: () => void }
  empty: string
  /** Of the columns between the name and the actions. */
  head: string[]
  cells: (item: T) => ReactNode[]
  actions: (item: T) => ReactNode
}

/** The table of rules, channels or silences. */
export function ListTab<T extends { id: string; name: string }>({
  title,
  query,
  create,
  empty,
  head,
  cells,
  actions,
}: Props<T>) {
  const wrapped = (cell: ReactNode, column: number) => (
    <div key={head[column]} className="max-w-80 min-w-24 py-2 whitespace-normal">
      {cell}
    </div>
  )
  const rowOf = (item: T) => ({
    key: item.id,
    cells: [
      <span key="name" className="font-medium">
        {item.name}
      </span>,
      ...cells(item).map(wrapped),
      actions(item),
    ],
  })
  return (
    <QueryState query={query} what={`the ${title.toLowerCase()}`}>
      {items => (
        <div className="px-5 pt-4 pb-6">
          <Card
            title={title}
            padded={false}
            actions={
              <Button size="sm" icon={<Plus />} disabledReason={create.denied} onClick={create.onClick}>
                {create.label}
              </Button>
            }
          >
            <SimpleTable label={title} head={['Name', ...head, '']} empty={empty} rows={items.map(rowOf)} />
          </Card>
        </div>
      )}
    </QueryState>
  )
}
