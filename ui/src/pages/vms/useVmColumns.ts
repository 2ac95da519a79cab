import { useQuery } from '@tanstack/react-query'
import { useMemo, useState } from 'react'
import { projectIdOf } from '../../../../mgmt/src/core/api/project-id.ts'
import { useProjects } from '../../api/access-queries.ts'
import { useMayEverywhere } from '../../api/can.ts'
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
  const [projects, seesHosts] = [useProjects(), useMayEverywhere('hosts:read')]
  const columns = useMemo(() => {
    const all = vmColumns(new Map(loads?.map(load => [load.id, load]))).filter(({ id }) => seesHosts || id !== 'host')
    if (projects.length < 2) return all
    const names = new Map(projects.map(({ id, name }) => [id, name]))
    return all.toSpliced(2, 0, {
      id: 'project',
      header: 'Project',
      width: '7rem',
      from: 'md',
      value: vm => names.get(projectIdOf(vm)) ?? '',
    })
  }, [loads, projects, seesHosts])
  const onChange = (next: ColumnChoice) => {
    setChoice(next)
    localStorage.setItem(KEY, JSON.stringify(next))
  }
  return { columns, chooser: { choice, onChange } }
}
