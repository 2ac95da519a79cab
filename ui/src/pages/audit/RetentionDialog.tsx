import type { AuditRetention } from '../../../../mgmt/api-types.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Notice } from '../../ui/Notice.tsx'

export function RetentionDialog({ retention, onClose }: { retention: Tagged<AuditRetention>; onClose: () => void }) {
  const form = useForm({
    resource: retention,
    read: () => getTagged('/settings/audit-retention'),
    toDraft: ({ days }) => ({ days: String(days) }),
    save: ({ days }, { ifMatch }) => api('PUT', '/settings/audit-retention', { body: { days: Number(days) }, ifMatch }),
    done: 'Retention saved',
    refresh: [['settings', 'one', 'audit-retention'], ['timeline']],
    onSuccess: onClose,
  })
  const days = Number(form.draft.days)
  const problem = Number.isInteger(days) && days >= 30 && days <= 3650 ? null : 'Enter a number from 30 to 3650.'
  return (
    <FormDialog title="Retention" action="Save" reason={problem} submit={form} onClose={onClose}>
      <Field label="Keep records for" error={problem} hint="Each host also keeps at most 200,000 changes.">
        <Input inputMode="numeric" suffix="days" {...form.text('days')} />
      </Field>
      {problem === null && days < retention.days && (
        <Notice tone="warn">Records older than {days} days will be deleted permanently. Export them first.</Notice>
      )}
    </FormDialog>
  )
}
