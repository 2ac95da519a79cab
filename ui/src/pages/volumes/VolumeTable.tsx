import { useQuery } from '@tanstack/react-query'
import { type ReactNode, useMemo } from 'react'
import type { Volume } from '../../../../mgmt/api-types.ts'
import { RowActions } from '../../actions/ActionMenu.tsx'
import { useActions } from '../../actions/useActions.ts'
import { VOLUME, VOLUME_ACTIONS } from '../../actions/volume-actions.ts'
import { queries } from '../../api/queries.ts'
import { DataTable } from '../../table/DataTable.tsx'
import { VolumeBulkActions } from './VolumeBulkActions.tsx'
import { volumeColumns } from './volume-columns.tsx'

type Props = { volumes: readonly Volume[] | undefined; empty: ReactNode; initialFilter?: string }

const actionsOf = (volume: Volume) => <RowActions catalog={VOLUME_ACTIONS} item={volume} main={VOLUME.edit} />

/** A list of volumes with their actions. */
export function VolumeTable({ volumes, empty, initialFilter = '' }: Props) {
  const { openMenu } = useActions()
  const pools = useQuery(queries.pools()).data
  // The menus look up the VM of a volume in this list.
  useQuery({ ...queries.vms(), notifyOnChangeProps: [] })
  const columns = useMemo(() => volumeColumns(pools ?? [], actionsOf), [pools])
  return (
    <DataTable<Volume>
      label="Volumes"
      columns={columns}
      rows={volumes}
      getRowId={volume => volume.id}
      rowLabel={volume => volume.name}
      initialSort={{ id: 'name', desc: false }}
      initialFilter={initialFilter}
      onMenu={({ row }, at) => openMenu(VOLUME_ACTIONS, [row], at)}
      bulkActions={(selected, clear) => <VolumeBulkActions selected={selected} clear={clear} />}
      empty={empty}
    />
  )
}
