import { useQuery } from '@tanstack/react-query'
import { CalendarClock, Pencil, Plus, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { VmSchedule } from '../../../../mgmt/api-types.ts'
import { scheduledVms } from '../../../../mgmt/src/vms/schedule/schedule.rules.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { scheduleText } from '../../components/schedule.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { byName } from '../../util/sort.ts'
import { formatDateTime } from '../../util/time.ts'
import { useTagProjectsText } from '../vms/TagProjectsField.tsx'
import { ScheduleDialog } from './ScheduleDialog.tsx'
import { ACTIONS, schedulesQuery } from './schedules.ts'

const HEAD = ['Name', 'Action', 'When', 'VMs', 'Tags', 'Next run', 'Author', '']

function Actions({ schedule }: { schedule: VmSchedule }) {
  const { id, name } = schedule
  const denied = useDenied('vms:write')
  const [editing, setEditing] = useState(false)
  const remove = useAction({
    title: `Delete ${name}`,
    run: () => api('DELETE', '/schedules/{id}', { params: { id }, ifMatch: '*' }),
    done: `${name} deleted`,
    refresh: [['schedules']],
  })
  const ask = async () => {
    const message = 'Its VMs and their snapshots stay as they are.'
    if (await confirm({ title: `Delete ${name}?`, message, action: 'Delete' })) remove.mutate()
  }
  return (
    <div className="flex justify-end gap-1">
      <IconButton label={`Edit ${name}`} icon={<Pencil />} disabledReason={denied} onClick={() => setEditing(true)} />
      <IconButton label={`Delete ${name}`} icon={<Trash2 />} disabledReason={denied} onClick={() => void ask()} />
      {editing && <ScheduleDialog existing={schedule} onClose={() => setEditing(false)} />}
    </div>
  )
}

function ScheduleTable({ schedules }: { schedules: readonly VmSchedule[] }) {
  const vms = useQuery(queries.allVms()).data
  const folders = useQuery(queries.allFolders()).data ?? []
  const inProjects = useTagProjectsText()
  const rows = schedules.toSorted(byName).map(schedule => {
    const { id, name, config, state } = schedule
    const cells = [
      name,
      ACTIONS[config.action].label,
      scheduleText(config.schedule),
      vms && scheduledVms(config, vms, folders).length,
      `${config.tags.join(', ')}${inProjects(config)}`,
      state.nextAt ? formatDateTime(state.nextAt) : config.enabled ? 'None' : 'Disabled',
      state.author,
      <Actions key={id} schedule={schedule} />,
    ]
    return { key: id, cells }
  })
  return (
    <div className="mx-5 mb-5 flex flex-col gap-3">
      {schedules
        .filter(({ state }) => state.problem && state.nextAt)
        .map(({ id, name, state }) => (
          <Notice key={id} tone="warn" title={`${name} needs attention`}>
            {state.problem}
          </Notice>
        ))}
      <Card padded={false}>
        <SimpleTable label="Schedules" head={HEAD} rows={rows} empty="" />
      </Card>
    </div>
  )
}

export function SchedulesPage() {
  usePage('Schedules')
  const query = useQuery(schedulesQuery())
  const [creating, setCreating] = useState(false)
  const denied = useDenied('vms:write')
  const create = (
    <Button variant="primary" icon={<Plus />} disabledReason={denied} onClick={() => setCreating(true)}>
      Create schedule
    </Button>
  )
  return (
    <>
      <PageHeader title="Schedules" actions={create} />
      <QueryState query={query} what="the schedules">
        {schedules =>
          schedules.length === 0 ? (
            <EmptyState icon={<CalendarClock />} title="No schedules yet">
              A schedule starts, shuts down or reboots VMs at set times, or takes snapshots of them.
            </EmptyState>
          ) : (
            <ScheduleTable schedules={schedules} />
          )
        }
      </QueryState>
      {creating && <ScheduleDialog onClose={() => setCreating(false)} />}
    </>
  )
}
