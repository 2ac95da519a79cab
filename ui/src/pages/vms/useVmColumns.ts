import { useQuery } from '@tanstack/react-query'
import { useMemo, useState } from 'react'
import { vmLoads } from '../../api/monitoring-queries.ts'
import type { ColumnChoice } from '../../table/columns.ts'
import { LOAD_COLUMNS, vmColumns } from './vm-columns.tsx'

const KEY = 'limiquantix.vm-columns'

function stored(): ColumnChoice {
  try {
    return { ...JSON.parse(localStorage.getItem(KEY) ?? '{}') }
  } catch {
    return {}
  }
}

/** The columns of all lists of VMs, and the user's choice among them, which this browser remembers. */
export function useVmColumns() {
  const [choice, setChoice] = useState(stored)
  // The request goes to every host, so it is only sent for a column that is shown.
  const loads = useQuery({ ...vmLoads(), enabled: LOAD_COLUMNS.some(({ id }) => choice[id]) }).data
  const columns = useMemo(() => vmColumns(new Map(loads?.map(load => [load.id, load]))), [loads])
  const onChange = (next: ColumnChoice) => {
    setChoice(next)
    localStorage.setItem(KEY, JSON.stringify(next))
  }
  return { columns, chooser: { choice, onChange } }
}
