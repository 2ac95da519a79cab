import { useQuery } from '@tanstack/react-query'
import { ArrowLeft } from 'lucide-react'
import { useMemo, useState } from 'react'
import type { BackupCoverage } from '../../../../mgmt/api-types.ts'
import { datesIn } from '../../../../mgmt/src/backups/jobs/retention.rules.ts'
import { backupQueries } from '../../api/backup-queries.ts'
import { Ago } from '../../components/Ago.tsx'
import { useNavigateTo } from '../../components/Link.tsx'
import { useSearchParam } from '../../components/page.ts'
import { QueryError } from '../../components/QueryState.tsx'
import { ownZone } from '../../components/schedule.ts'
import type { Column } from '../../table/columns.ts'
import { DataTable } from '../../table/DataTable.tsx'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { cx } from '../../util/cx.ts'
import { paths } from '../../util/paths.ts'
import { formatBytes, plural } from '../../util/units.ts'
import { COVERAGE } from './backup-labels.ts'
import { VmBackups } from './VmBackups.tsx'

const DAYS = 28
const ORDER = Object.keys(COVERAGE)

function Days({ row, dates }: { row: BackupCoverage; dates: readonly string[] }) {
  const byDate = new Map(row.days.map(day => [day.date, day]))
  const label = `Backed up on ${dates.filter(date => byDate.has(date)).length} of the last ${DAYS} days`
  return (
    <span role="img" aria-label={label} className="flex gap-0.5">
      {dates.map(date => {
        const day = byDate.get(date)
        const text = day ? `${plural(day.backups, 'backup')}, ${formatBytes(day.addedBytes)} added` : 'no backup'
        const isMonday = new Date(date).getUTCDay() === 1
        return (
          <span
            key={date}
            title={`${date}: ${text}`}
            className={cx('h-4 w-2 rounded-[2px]', day ? 'bg-ok' : 'bg-active', isMonday && 'ml-1')}
          />
        )
      })}
    </span>
  )
}

function columnsOf(today: string, open: (row: BackupCoverage) => void): Column<BackupCoverage>[] {
  const dates = Array.from({ length: DAYS }, (_, index) =>
    new Date(Date.parse(today) - (DAYS - 1 - index) * 86_400_000).toISOString().slice(0, 10),
  )
  const number = { align: 'right', search: false } as const
  return [
    {
      id: 'name',
      header: 'Name',
      value: row => row.name,
      cell: row => (
        <button
          type="button"
          title={row.name}
          className="max-w-full truncate font-medium hover:underline"
          onClick={() => open(row)}
        >
          {row.name}
        </button>
      ),
    },
    {
      id: 'status',
      header: 'Status',
      width: '8.5rem',
      search: false,
      exported: row => COVERAGE[row.status].label,
      value: row => `${ORDER.indexOf(row.status)} ${row.name}`,
      cell: row => <StateBadge {...COVERAGE[row.status]} />,
    },
    { id: 'days', header: 'Last 4 weeks', width: '20.5rem', from: 'lg', cell: row => <Days row={row} dates={dates} /> },
    {
      ...number,
      id: 'last',
      header: 'Last backup',
      width: '8rem',
      from: 'sm',
      value: row => row.lastBackupAt,
      cell: row => (row.lastBackupAt ? <Ago at={row.lastBackupAt} /> : 'Never'),
    },
    { ...number, id: 'backups', header: 'Backups', width: '6rem', from: 'xl', value: row => row.backups },
    {
      ...number,
      id: 'size',
      header: 'Disk size',
      width: '7rem',
      from: 'xl',
      unit: 'bytes',
      value: row => row.sizeBytes,
      cell: row => formatBytes(row.backups === 0 ? null : row.sizeBytes),
    },
  ]
}

/** All VMs by days; those that need attention come first. */
export function CalendarTab() {
  const [timeZone] = useState(ownZone)
  const query = useQuery(backupQueries.coverage({ timeZone }))
  const navigate = useNavigateTo()
  const [open] = useState(() => (row: BackupCoverage) => navigate(paths.backupsOf(row.id)))
  const [openedId, setOpenedId] = useSearchParam('vm', '')
  const today = datesIn(timeZone)(new Date(query.dataUpdatedAt).toISOString())
  const columns = useMemo(() => columnsOf(today, open), [today, open])
  if (query.isError && query.data === undefined) return <QueryError query={query} what="the backups" />
  const { rows, problems = [] } = query.data ?? {}
  const withoutJob = rows?.filter(({ status }) => status === 'no-job').length ?? 0
  if (openedId)
    return (
      <div className="h-full overflow-y-auto">
        <div className="flex items-center gap-3 px-5 pt-4">
          <Button size="sm" icon={<ArrowLeft />} onClick={() => setOpenedId('')}>
            All VMs
          </Button>
          <h2 className="truncate text-lg font-semibold">{rows?.find(({ id }) => id === openedId)?.name}</h2>
        </div>
        <VmBackups vmId={openedId} />
      </div>
    )
  return (
    <div className="flex h-full flex-col gap-2 pt-3">
      <div className="flex flex-col gap-2 px-5 empty:hidden">
        {problems.map(problem => (
          <Notice key={problem} tone="warn" title="Some backups are not listed">
            {problem}
          </Notice>
        ))}
        {withoutJob > 0 && (
          <Notice tone="warn" title={`${plural(withoutJob, 'VM is', 'VMs are')} not in any backup job`}>
            A job for all VMs also covers those that are created later.
          </Notice>
        )}
      </div>
      <DataTable<BackupCoverage>
        label="Virtual machines"
        columns={columns}
        rows={rows}
        getRowId={row => row.id}
        rowLabel={row => row.name}
        onOpen={open}
        initialSort={{ id: 'status', desc: false }}
        empty={<EmptyState title="No virtual machines or backups" />}
      />
    </div>
  )
}
