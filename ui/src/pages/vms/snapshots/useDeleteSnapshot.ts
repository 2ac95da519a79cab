import { mayBeDeleted } from '../../../components/confirm-deletion.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { snapshotApi } from './snapshot-api.ts'

/** Returns a function that deletes a snapshot after a confirmation. */
export function useDeleteSnapshot({ id, name, vmId }: { id: string; name: string; vmId: string }) {
  const remove = useAction({
    title: `Delete ${name}`,
    run: () => snapshotApi.delete(vmId, id),
    refresh: [['vms'], ['snapshots'], ['tasks']],
  })
  return async () => {
    if (!(await mayBeDeleted(name, snapshotApi.delete(vmId, id, 'true')))) return
    const message = 'The VM keeps its current state; you can no longer revert to this snapshot.'
    if (await confirm({ title: `Delete ${name}?`, message, action: 'Delete' })) remove.mutate()
  }
}
