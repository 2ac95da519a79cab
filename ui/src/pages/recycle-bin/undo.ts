import { useQuery } from '@tanstack/react-query'
import type { TaskAccepted } from '../../../../mgmt/api-types.ts'
import type { InProject } from '../../../../mgmt/src/core/api/project-id.ts'
import { api, listAll } from '../../api/client.ts'
import { reportFailure } from '../../components/useAction.ts'
import { FRESH, ifSupported } from '../../plan/check.ts'
import { succeeded } from '../../plan/remedies.ts'
import { showToast, type ToastAction } from '../../stores/toast.ts'
import { plural } from '../../util/units.ts'

/** For how long the deletion of all these could be undone; 0 when one is final. Undefined until that is known. */
export function useUndoHours(items: readonly InProject[]): number | undefined {
  const projectIds = [...new Set(items.map(({ projectId }) => projectId))]
  const ask = async (projectId: string | undefined) =>
    (await ifSupported(api('GET', '/settings/recycle-bin/undo-period', { query: { projectId } })))?.hours ?? 0
  const query = useQuery({
    queryKey: ['undo-period', projectIds],
    queryFn: async () => Math.min(...(await Promise.all(projectIds.map(ask)))),
    ...FRESH,
  })
  return query.isError ? 0 : query.data
}

export const undoSentence = (hours: number): string =>
  hours === 0
    ? 'This cannot be undone.'
    : `You can undo this in the recycle bin for ${plural(hours, 'hour')}, unless the space is needed earlier.`

/** The button of a toast that runs `undo`, and reports how that ends. */
export const undoing = (undo: () => Promise<unknown>): ToastAction => ({
  label: 'Undo',
  run: () =>
    undo().then(
      () => showToast({ tone: 'ok', title: 'Undone' }),
      error => reportFailure('Undo', error),
    ),
})

/** `id` is that of the VM or the volume. */
export type Deletion = Pick<TaskAccepted, 'taskId'> & { id: string }

/** The last deletion is undone first, because a linked clone needs its source. */
export const undoingAll = (deletions: readonly Deletion[]): ToastAction =>
  undoing(async () => {
    for (const { taskId } of deletions) await succeeded(taskId)
    const items = await listAll('/deleted-items')
    for (const { id } of deletions.toReversed()) {
      const item = items.find(({ config }) => config.resourceId === id)
      if (item === undefined) throw new Error('It is not in the recycle bin. Its pool may have needed the space.')
      const started = await api('POST', '/deleted-items/{id}/actions/restore', { params: { id: item.id }, body: {} })
      if ('taskId' in started) await succeeded(started.taskId)
    }
  })
