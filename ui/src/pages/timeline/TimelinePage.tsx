import { usePage } from '../../components/page.ts'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { TimelineView } from './TimelineView.tsx'

export function TimelinePage() {
  usePage('Timeline')
  return (
    <>
      <PageHeader title="Timeline" description="Tasks, failovers, alerts and changes of all hosts." />
      <TimelineView />
    </>
  )
}
