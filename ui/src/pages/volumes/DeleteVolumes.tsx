import type { Volume } from '../../../../mgmt/api-types.ts'
import { useAction } from '../../components/useAction.ts'
import { showToast } from '../../stores/toast.ts'
import { BulkDelete } from '../BulkDelete.tsx'
import { type Deletion, undoingAll, undoSentence, useUndoHours } from '../recycle-bin/undo.ts'
import { inBulk, reportBulk } from '../vms/bulk.ts'
import { volumeApi } from './volume-api.ts'

type Props = { volumes: readonly Volume[]; skipped: number; onClose: () => void; onDone: () => void }

/** Asks before volumes are deleted. Only a final deletion needs typing. */
export function DeleteVolumes({ volumes, skipped, onClose, onDone }: Props) {
  const hours = useUndoHours(volumes)
  const [only] = volumes.length + skipped === 1 ? volumes : []
  const remove = useAction({
    title: `Delete ${only?.name ?? 'volumes'}`,
    async run() {
      const deletions: Deletion[] = []
      const action = hours ? undoingAll(deletions) : undefined
      const run = async ({ id }: Volume) => deletions.push({ id, ...(await volumeApi.delete(id)) })
      if (only === undefined) return reportBulk(await inBulk(volumes, run), 'Deleting', 'volume', action)
      await run(only)
      showToast({ tone: 'ok', title: `Deleting ${only.name}`, action })
    },
    refresh: [['volumes'], ['pools'], ['tasks']],
    onSuccess: onDone,
  })
  const loss = hours === 0 ? `All data on ${only ? 'it' : 'them'} will be lost. ` : ''
  return (
    <BulkDelete
      noun="volume"
      message={hours === undefined ? 'Checking…' : loss + undoSentence(hours)}
      names={volumes.map(({ name }) => name)}
      skipped={skipped}
      byName={only !== undefined}
      typed={hours === 0}
      reason={hours === undefined ? 'Checking…' : null}
      onClose={onClose}
      onDelete={() => remove.mutate()}
    />
  )
}
