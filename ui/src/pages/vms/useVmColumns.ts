import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import { projectIdOf } from '../../../../mgmt/src/core/api/project-id.ts'
import { folderPath } from '../../../../mgmt/src/model/folders/folder.rules.ts'
import { useProjects } from '../../api/access-queries.ts'
import { backupQueries } from '../../api/backup-queries.ts'
import { useDenied, useMayEverywhere } from '../../api/can.ts'
import { vmLoads } from '../../api/monitoring-queries.ts'
import { queries } from '../../api/queries.ts'
import { useStore } from '../../stores/create-store.ts'
import { storedStore } from '../../stores/stored.ts'
import type { ColumnChoice } from '../../table/columns.ts'
import { useFolders } from './folders/useFolders.ts'
import { LOAD_COLUMNS, vmColumns } from './vm-columns.tsx'

const choiceStore = storedStore<ColumnChoice>('vm-columns', {})

/** The columns of all lists of VMs, and the user's choice among them, which this browser remembers. */
export function useVmColumns() {
  const choice = useStore(choiceStore)
  // These requests are costly, so each is only sent for a column that is shown.
  const loads = useQuery({ ...vmLoads(), enabled: LOAD_COLUMNS.some(({ id }) => choice[id]) })
  const volumes = useQuery({ ...queries.volumes(), enabled: choice.diskSize === true })
  const seesBackups = useDenied('backups:read') === null
  const backups = useQuery({
    ...backupQueries.coverage({}),
    refetchInterval: false,
    enabled: seesBackups && choice.lastBackup === true,
  })
  const [projects, seesHosts] = [useProjects(), useMayEverywhere('hosts:read')]
  const folders = useFolders()
  const columns = useMemo(() => {
    const all = vmColumns({
      loads: new Map(loads.data?.map(load => [load.id, load])),
      sizes: new Map(volumes.data?.map(({ id, config }) => [id, config.sizeBytes])),
      folderPaths: new Map(folders.map(({ id }) => [id, folderPath(folders, id)])),
      backupTimes: new Map(backups.data?.rows.map(({ id, lastBackupAt }) => [id, lastBackupAt])),
    }).filter(({ id }) => (seesHosts || id !== 'host') && (seesBackups || id !== 'lastBackup'))
    if (projects.length < 2) return all
    const names = new Map(projects.map(({ id, name }) => [id, name]))
    // The project takes the place of the protections in a narrow window.
    const others = all.map(column => (column.id === 'protections' ? { ...column, from: '2xl' as const } : column))
    return others.toSpliced(2, 0, {
      id: 'project',
      header: 'Project',
      width: '7rem',
      from: 'md',
      value: vm => names.get(projectIdOf(vm)) ?? '',
    })
  }, [loads.data, volumes.data, backups.data, folders, projects, seesHosts, seesBackups])
  const isLoading = [loads, volumes, backups, useQuery(queries.folders())].some(query => query.isLoading)
  return { columns, isLoading, chooser: { choice, onChange: choiceStore.set } }
}
