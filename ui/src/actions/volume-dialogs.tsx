import { useQuery } from '@tanstack/react-query'
import type { Volume } from '../../../mgmt/api-types.ts'
import { queries } from '../api/queries.ts'
import { EditDialog } from '../pages/EditDialog.tsx'
import { ExportDialog } from '../pages/exports/ExportDialog.tsx'
import { DetachDisk } from '../pages/vms/hardware/DetachDisk.tsx'
import { AttachVolume } from '../pages/volumes/AttachVolume.tsx'
import { CloneVolume } from '../pages/volumes/CloneVolume.tsx'
import { DeleteVolumes } from '../pages/volumes/DeleteVolumes.tsx'
import { GrowVolume } from '../pages/volumes/GrowVolume.tsx'
import { MoveVolume } from '../pages/volumes/MoveVolume.tsx'
import type { DialogProps } from './action.ts'

/* The dialogs of `volume-actions.ts`, loaded when the first one is opened. */

type Props = DialogProps<Volume>

export const Attach = ({ item, onClose }: Props) => <AttachVolume volume={item} onClose={onClose} />
export const Grow = ({ item, onClose }: Props) => <GrowVolume volume={item} onClose={onClose} />
export const Clone = ({ item, onClose }: Props) => <CloneVolume volume={item} onClose={onClose} />
export const Move = ({ item, onClose }: Props) => <MoveVolume volume={item} onClose={onClose} />
export const Export = ({ item, onClose }: Props) => <ExportDialog of={item} kind="volumes" onClose={onClose} />

export function Detach({ item, onClose }: Props) {
  const vm = useQuery(queries.vms()).data?.find(({ id }) => id === item.state.attachedTo?.id)
  const disk = vm?.config.disks.find(({ volumeId }) => volumeId === item.id)
  return vm && disk ? <DetachDisk vm={vm} disk={disk} volume={item} onClose={onClose} /> : null
}

export const Edit = ({ item, onClose }: Props) => <EditDialog item={item} kind="volumes" onClose={onClose} />

export const Delete = ({ items, ...props }: Props) => <DeleteVolumes volumes={items} {...props} />
