import { useLocation } from '@tanstack/react-router'
import type { Vm } from '../../../mgmt/api-types.ts'
import { useNavigateTo } from '../components/Link.tsx'
import { useAction } from '../components/useAction.ts'
import { ReplicateVms } from '../pages/backups/replication/ReplicateVms.tsx'
import { ExportDialog } from '../pages/exports/ExportDialog.tsx'
import { undoingAll } from '../pages/recycle-bin/undo.ts'
import { reportBulk } from '../pages/vms/bulk.ts'
import { CloneVm } from '../pages/vms/CloneVm.tsx'
import { DeleteVmsDialog } from '../pages/vms/DeleteVmsDialog.tsx'
import { EditTags } from '../pages/vms/EditTags.tsx'
import { MoveVms } from '../pages/vms/folders/MoveVms.tsx'
import { MoveToPool } from '../pages/vms/MoveToPool.tsx'
import { MigrateDialog } from '../pages/vms/move/MigrateDialog.tsx'
import { deleteAll, type Related } from '../pages/vms/relations.ts'
import { snapshotApi } from '../pages/vms/snapshots/snapshot-api.ts'
import { requestOf } from '../pages/vms/snapshots/snapshot-draft.ts'
import { TakeSnapshot } from '../pages/vms/snapshots/TakeSnapshot.tsx'
import { TakeSnapshots } from '../pages/vms/snapshots/TakeSnapshots.tsx'
import { changeTagsOf, type TagChange } from '../pages/vms/tags.ts'
import { useBulkAction } from '../pages/vms/useBulkAction.ts'
import { vmApi } from '../pages/vms/vm-api.ts'
import { showToast } from '../stores/toast.ts'
import { paths } from '../util/paths.ts'
import type { DialogProps } from './action.ts'

/* The dialogs of `vm-actions.ts`, loaded when the first one is opened. */

type Props = DialogProps<Vm>

/** Closes the dialog, and sends a request for each of its VMs. */
function useForEach({ items, onClose, onDone }: Props, what: string) {
  const work = useBulkAction(onDone)
  return (run: (vm: Vm) => Promise<unknown>) => {
    work.mutate({ what, vms: items, run })
    onClose()
  }
}

export const Clone = ({ item, onClose, onDone }: Props) => <CloneVm vm={item} onClose={onClose} onCloned={onDone} />

export const Export = ({ item, onClose }: Props) => <ExportDialog of={item} kind="vms" onClose={onClose} />

export const File = ({ items, onClose }: Props) => <MoveVms vms={items} onClose={onClose} />

export const Migrate = ({ items, targetId, onClose, onDone }: Props) => (
  <MigrateDialog vms={items} hostId={targetId} onClose={onClose} onMoved={onDone} />
)

export const MoveDisks = ({ items, targetId, onClose, onDone }: Props) => (
  <MoveToPool vms={items} poolId={targetId} onClose={onClose} onMoved={onDone} />
)

export const Replicate = ({ items, onClose }: Props) => <ReplicateVms vms={items} onClose={onClose} />

export function Snapshot(props: Props) {
  const { items, item, skipped, onClose } = props
  const forEach = useForEach(props, 'Take snapshot')
  if (items.length + skipped === 1) return <TakeSnapshot vm={item} onClose={onClose} />
  return (
    <TakeSnapshots
      vms={items}
      skipped={skipped}
      onClose={onClose}
      onTake={draft => forEach(vm => snapshotApi.take(vm.id, requestOf(draft)))}
    />
  )
}

/** It stays open until the tags are saved, because the user may decline what that would lose. */
export function Tag({ items, onClose, onDone }: Props) {
  const work = useBulkAction(() => {
    onClose()
    onDone()
  })
  const save = (change: TagChange) =>
    work.mutate({ what: 'Edit tags', vms: items, run: vm => changeTagsOf(vm.id, change) })
  return <EditTags vms={items} isPending={work.isPending} onClose={onClose} onSave={save} />
}

export function Delete(props: Props) {
  const { items, item, skipped, onClose, onDone } = props
  const go = useNavigateTo()
  const isOnItsPage = useLocation().pathname === paths.vm(item.id)
  const remove = useAction({
    title: `Delete ${item.name}`,
    async run([withDisks, related, isFinal]: [boolean, readonly Related[], boolean]) {
      if (items.length > 1) {
        const result = await deleteAll(related, withDisks)
        return reportBulk(result, 'Delete', 'VM', isFinal ? undefined : undoingAll(result.deletions))
      }
      const deletion = { id: item.id, ...(await vmApi.delete(item.id, withDisks)) }
      showToast({ tone: 'ok', title: `Deleting ${item.name}`, action: isFinal ? undefined : undoingAll([deletion]) })
    },
    refresh: [['vms'], ['tasks']],
    onSuccess: () => (isOnItsPage ? go(paths.vms()) : onDone()),
  })
  const confirmed = (...choices: [boolean, readonly Related[], boolean]) => {
    remove.mutate(choices)
    onClose()
  }
  return <DeleteVmsDialog vms={items} skipped={skipped} onClose={onClose} onDelete={confirmed} />
}
