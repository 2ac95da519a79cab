import { Boxes } from 'lucide-react'
import type { ReactNode } from 'react'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { SelectionActions } from '../../actions/SelectionActions.tsx'
import { useActions } from '../../actions/useActions.ts'
import { VM_ACTIONS } from '../../actions/vm-actions.ts'
import { useNavigateTo } from '../../components/Link.tsx'
import { vmWords } from '../../search/words.ts'
import { DataTable } from '../../table/DataTable.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { TablePanel } from '../../ui/Tabs.tsx'
import { paths } from '../../util/paths.ts'
import { putDragged } from './folders/drag.ts'
import { useVmColumns } from './useVmColumns.ts'

type Props = { vms: readonly Vm[] | undefined; empty: ReactNode; toolbar?: ReactNode; isPartial?: boolean }

/** A list of VMs with their actions. */
export function VmTable({ vms, empty, toolbar, isPartial = false }: Props) {
  const { columns, chooser, isLoading } = useVmColumns()
  const go = useNavigateTo()
  const { openMenu } = useActions()
  return (
    <DataTable<Vm>
      label="Virtual machines"
      columns={columns}
      chooser={chooser}
      rows={vms}
      words={vmWords}
      isPartial={isPartial || isLoading}
      getRowId={vm => vm.id}
      rowLabel={vm => vm.name}
      onOpen={vm => go(paths.vm(vm.id))}
      onMenu={({ rows, clear }, at) => openMenu(VM_ACTIONS, rows, at, clear)}
      onDrag={(dragged, data) => putDragged(data, { vms: dragged.map(({ id }) => id) })}
      bulkActions={(selected, clear) => <SelectionActions catalog={VM_ACTIONS} selected={selected} clear={clear} />}
      toolbar={toolbar}
      initialSort={{ id: 'name', desc: false }}
      empty={empty}
    />
  )
}

/** The VMs of a host or pool, as a tab of its page. */
export function VmsTab({ vms, empty }: { vms: readonly Vm[] | undefined; empty: string }) {
  return (
    <TablePanel>
      <VmTable vms={vms} empty={<EmptyState icon={<Boxes />} title={empty} />} />
    </TablePanel>
  )
}
