import { useState } from 'react'
import type { Replication } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { useGuardedEdit } from '../../../api/useGuardedEdit.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { type ReplicationDraft, ReplicationFields, settingsOf, whyIncomplete } from './ReplicationFields.tsx'
import { REPLICATION_KEYS } from './replication-queries.ts'

export function EditReplication({ replication, onClose }: { replication: Replication; onClose: () => void }) {
  const { id, name, config } = replication
  const { intervalSeconds, maxLagSeconds, quiesce, bandwidthMiBps } = config
  const [draft, setDraft] = useState<ReplicationDraft>({ intervalSeconds, maxLagSeconds, quiesce, bandwidthMiBps })
  const title = `Edit ${name}`
  const body = settingsOf(draft)
  const edit = useGuardedEdit('replications', replication)
  const save = useAction({
    title,
    quiet: true,
    run: () => edit(body, ifMatch => api('PATCH', '/replications/{id}', { params: { id }, body, ifMatch })),
    refresh: REPLICATION_KEYS,
    onSuccess: onClose,
  })
  return (
    <FormDialog title={title} action="Save" reason={whyIncomplete(draft)} submit={save} onClose={onClose}>
      <ReplicationFields value={draft} onChange={setDraft} />
    </FormDialog>
  )
}
