import type { Replication } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { type ReplicationDraft, ReplicationFields, settingsOf, whyIncomplete } from './ReplicationFields.tsx'
import { REPLICATION_KEYS } from './replication-queries.ts'

export function EditReplication({ replication, onClose }: { replication: Replication; onClose: () => void }) {
  const form = useForm({
    resource: replication,
    read: byId('/replications/{id}'),
    toDraft: ({ config: { intervalSeconds, maxLagSeconds, quiesce, bandwidthMiBps } }): ReplicationDraft => ({
      intervalSeconds,
      maxLagSeconds,
      quiesce,
      bandwidthMiBps,
    }),
    save: (draft, { current, ifMatch }) =>
      api('PATCH', '/replications/{id}', { params: { id: current.id }, body: settingsOf(draft), ifMatch }),
    refresh: REPLICATION_KEYS,
    onSuccess: onClose,
  })
  const { draft, change } = form
  return (
    <FormDialog
      title={`Edit ${replication.name}`}
      action="Save"
      reason={whyIncomplete(draft)}
      submit={form}
      onClose={onClose}
    >
      <ReplicationFields value={draft} onChange={change} />
    </FormDialog>
  )
}
