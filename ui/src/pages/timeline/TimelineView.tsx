import { useInfiniteQuery } from '@tanstack/react-query'
import { History } from 'lucide-react'
import { type TimelineFilter, timelinePages } from '../../api/timeline-queries.ts'
import { useSearchParam } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { EntryPanel } from './EntryPanel.tsx'
import { EntryTable } from './EntryTable.tsx'
import { Filters } from './Filters.tsx'
import { Gaps } from './Gaps.tsx'
import { useFilter } from './useFilter.ts'

type Props = { label?: string; fixed?: TimelineFilter }

/** The timeline with its filters: all of it, or the part that `fixed` selects. */
export function TimelineView({ label = 'Timeline', fixed = {} }: Props) {
  const chosen = useFilter()
  const query = useInfiniteQuery(timelinePages({ ...chosen, ...fixed }))
  const [openId, setOpenId] = useSearchParam('entry', '')
  const entries = query.data?.pages.flatMap(({ items }) => items) ?? []
  const gaps = query.data?.pages[0]?.gaps ?? []
  const isFiltered = Object.values(chosen).some(Boolean)
  return (
    <div className="pb-6">
      <div className="flex flex-col gap-3 px-5 pb-3">
        <Filters fixed={fixed} />
        <Gaps gaps={gaps} />
      </div>
      <QueryState query={query} what="the timeline">
        {() =>
          entries.length > 0 ? (
            <EntryTable
              label={label}
              entries={entries}
              gaps={gaps}
              isAudit={fixed.kind === 'audit'}
              onOpen={({ id }) => setOpenId(id)}
            />
          ) : (
            <EmptyState icon={<History />} title={isFiltered ? 'No entry matches' : 'Nothing has happened yet'}>
              {isFiltered ? 'Select a longer time, or remove a filter.' : 'Tasks, alerts and changes are listed here.'}
            </EmptyState>
          )
        }
      </QueryState>
      {query.hasNextPage && (
        <div className="flex justify-center pt-4">
          <Button busy={query.isFetchingNextPage} onClick={() => void query.fetchNextPage()}>
            Show older entries
          </Button>
        </div>
      )}
      <EntryPanel entry={entries.find(({ id }) => id === openId)} gaps={gaps} onClose={() => setOpenId('')} />
    </div>
  )
}
