import { useQuery } from '@tanstack/react-query'
import { CalendarClock } from 'lucide-react'
import { useState } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { queries } from '../../../api/queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { formatDateTime } from '../../../util/time.ts'
import { EditSchedule } from './EditSchedule.tsx'
import { describeSchedule } from './schedule.ts'

/** The snapshots of a VM that are taken automatically. */
export function ScheduleCard({ vm }: { vm: Vm }) {
  const [isOpen, setIsOpen] = useState(false)
  const denied = useDenied('vms:write')
  const query = useQuery(queries.snapshotSchedule(vm.id))
  const { config, state } = query.data ?? {}
  return (
    <Card
      title="Schedule"
      actions={
        <Button
          size="sm"
          icon={<CalendarClock />}
          disabledReason={denied ?? (query.data === undefined ? 'Still loading' : null)}
          onClick={() => setIsOpen(true)}
        >
          {config ? 'Edit schedule' : 'Set schedule'}
        </Button>
      }
    >
      <QueryState query={query} what="the schedule">
        {() => (
          <p className="text-ink-2">
            {config ? describeSchedule(config) : 'No schedule. Snapshots are taken manually.'}
            {config?.enabled === false && ' (paused)'}
            {state?.nextAt && <span className="block text-xs text-ink-3">Next: {formatDateTime(state.nextAt)}</span>}
          </p>
        )}
      </QueryState>
      {isOpen && query.data && <EditSchedule vm={vm} current={query.data} onClose={() => setIsOpen(false)} />}
    </Card>
  )
}
