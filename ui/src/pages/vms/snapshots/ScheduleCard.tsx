import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useState } from 'react'
import type { ScheduledRun, Vm } from '../../../../../mgmt/api-types.ts'
import { useDenied, useMayEverywhere } from '../../../api/can.ts'
import { queries } from '../../../api/queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { formatDateTime } from '../../../util/time.ts'
import { ScheduleDialog } from '../../schedules/ScheduleDialog.tsx'
import { schedulesQuery } from '../../schedules/schedules.ts'
import { useScheduledRuns } from '../../schedules/useNextRuns.tsx'
import { EditSchedule } from './EditSchedule.tsx'
import { describeSchedule, describeSharedSchedule } from './schedule.ts'

type RowProps = { title: string; text: string | undefined; nextAt: string | null; children: ReactNode }

function Row({ title, text, nextAt, children }: RowProps) {
  return (
    <li className="flex items-start gap-3">
      <div className="min-w-0 flex-1">
        <p className="truncate font-medium">{title}</p>
        {text && <p className="text-ink-2">{text}</p>}
        {nextAt && <p className="text-xs text-ink-3">Next: {formatDateTime(nextAt)}</p>}
      </div>
      {children}
    </li>
  )
}

/** A schedule for several VMs that selects this one. Members of projects only learn when it runs. */
function SharedSchedule({ run: { scheduleName, at } }: { run: ScheduledRun }) {
  const [isOpen, setIsOpen] = useState(false)
  const mayEdit = useMayEverywhere('vms:write')
  const schedules = useQuery({ ...schedulesQuery(), enabled: scheduleName !== undefined }).data
  const schedule = schedules?.find(({ name }) => name === scheduleName)
  return (
    <Row
      title={scheduleName ? `Shared schedule: ${scheduleName}` : 'Shared schedule of an administrator'}
      text={schedule && describeSharedSchedule(schedule.config)}
      nextAt={at}
    >
      {schedule && mayEdit && (
        <Button size="sm" aria-label={`Edit ${schedule.name}`} onClick={() => setIsOpen(true)}>
          Edit
        </Button>
      )}
      {isOpen && schedule && <ScheduleDialog existing={schedule} onClose={() => setIsOpen(false)} />}
    </Row>
  )
}

/** Every schedule that takes snapshots of a VM: its own, and those that it shares with other VMs. */
export function ScheduleCard({ vm }: { vm: Vm }) {
  const [isOpen, setIsOpen] = useState(false)
  const denied = useDenied('vms:write')
  const query = useQuery(queries.snapshotSchedule(vm.id))
  const shared = useScheduledRuns(vm)?.filter(({ action }) => action === 'snapshot')
  const edit = (label: string) => (
    <Button size="sm" disabledReason={denied} onClick={() => setIsOpen(true)}>
      {label}
    </Button>
  )
  const { config, state } = query.data ?? {}
  return (
    <Card title="Schedules" actions={config === null && edit('Set schedule')}>
      <QueryState query={query} what="the schedules">
        {() => (
          <ul className="flex flex-col gap-3">
            {config && (
              <Row
                title="Own schedule"
                text={`${describeSchedule(config)}${config.enabled ? '' : ' (paused)'}`}
                nextAt={state?.nextAt ?? null}
              >
                {edit('Edit schedule')}
              </Row>
            )}
            {shared?.map(run => (
              <SharedSchedule key={`${run.scheduleName} ${run.at}`} run={run} />
            ))}
            {!config && shared?.length === 0 && (
              <li className="text-ink-2">No schedule. Snapshots are taken manually.</li>
            )}
          </ul>
        )}
      </QueryState>
      {isOpen && query.data && <EditSchedule vm={vm} current={query.data} onClose={() => setIsOpen(false)} />}
    </Card>
  )
}
