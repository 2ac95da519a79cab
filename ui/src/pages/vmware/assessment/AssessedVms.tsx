import { type ReactNode, useMemo, useState } from 'react'
import type { AssessedVm } from '../../../../../mgmt/src/vmware/assessment/assessment.schema.ts'
import { useSearchParam } from '../../../components/page.ts'
import type { Column } from '../../../table/columns.ts'
import { DataTable } from '../../../table/DataTable.tsx'
import { EmptyState } from '../../../ui/EmptyState.tsx'
import { Select } from '../../../ui/Select.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { TablePanel } from '../../../ui/Tabs.tsx'
import { formatBytes, formatMiB } from '../../../util/units.ts'
import { VM_STATUS } from '../statuses.ts'
import { VmDetails } from './VmDetails.tsx'

const POWER = { on: 'On', off: 'Off', suspended: 'Suspended' }
const FIGURE = { align: 'right', width: '6rem', search: false, from: 'lg' } as const

const COLUMNS: readonly Column<AssessedVm>[] = [
  { id: 'name', header: 'Name', value: vm => vm.name },
  {
    id: 'status',
    header: 'Status',
    width: '8rem',
    value: vm => VM_STATUS[vm.status].label,
    cell: vm => <StateBadge {...VM_STATUS[vm.status]} />,
  },
  { id: 'findings', header: 'Findings', from: 'sm', value: vm => vm.findings.map(({ title }) => title).join(', ') },
  { id: 'folder', header: 'Folder', from: 'xl', width: '10rem', value: vm => vm.folder },
  { id: 'guest', header: 'Guest OS', from: '2xl', value: vm => vm.guestName },
  {
    id: 'power',
    header: 'Power',
    from: 'xl',
    width: '6rem',
    value: vm => (vm.isTemplate ? 'Template' : POWER[vm.power]),
  },
  {
    ...FIGURE,
    id: 'memory',
    header: 'Memory',
    unit: 'MiB',
    value: vm => vm.memoryMiB,
    cell: vm => formatMiB(vm.memoryMiB),
  },
  {
    ...FIGURE,
    id: 'used',
    header: 'Data',
    unit: 'bytes',
    value: vm => vm.usedBytes,
    cell: vm => formatBytes(vm.usedBytes),
  },
]

function filtersFor(vms: readonly AssessedVm[]) {
  const findings = new Map(vms.flatMap(vm => vm.findings.map(({ code, title }) => [code, title] as const)))
  return [
    { value: 'all', label: 'All VMs' },
    ...Object.entries(VM_STATUS).map(([value, { label }]) => ({ value, label })),
    ...Array.from(findings, ([value, label]) => ({ value, label })),
  ]
}

type Props = { vms: readonly AssessedVm[]; bulkActions?: (selected: AssessedVm[]) => ReactNode }

export function AssessedVms({ vms, ...selection }: Props) {
  const [show, setShow] = useSearchParam('show', 'all')
  const [opened, setOpened] = useState<AssessedVm>()
  const rows = useMemo(
    () => vms.filter(vm => show === 'all' || vm.status === show || vm.findings.some(({ code }) => code === show)),
    [vms, show],
  )
  return (
    <TablePanel>
      <DataTable
        label="Virtual machines"
        columns={COLUMNS}
        rows={rows}
        getRowId={vm => vm.ref}
        rowLabel={vm => vm.name}
        onOpen={setOpened}
        initialSort={{ id: 'name', desc: false }}
        toolbar={<Select aria-label="Show" options={filtersFor(vms)} value={show} onChange={setShow} />}
        empty={<EmptyState title="No such VMs" />}
        {...selection}
      />
      {opened && <VmDetails vm={opened} onClose={() => setOpened(undefined)} />}
    </TablePanel>
  )
}
