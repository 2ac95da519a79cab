import { useState } from 'react'
import type { AuditRetention } from '../../../../mgmt/api-types.ts'
import { api, type Tagged } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Notice } from '../../ui/Notice.tsx'

export function RetentionDialog({ retention, onClose }: { retention: Tagged<AuditRetention>; onClose: () => void }) {
  const [text, setText] = useState(String(retention.days))
  const days = Number(text)
  const problem = Number.isInteger(days) && days >= 30 && days <= 3650 ? null : 'Enter a number from 30 to 3650.'
  const save = useAction({
    title: 'Change the retention',
    run: () => api('PUT', '/settings/audit-retention', { body: { days }, ifMatch: retention.etag }),
    done: 'Retention saved',
    refresh: [['settings', 'one', 'audit-retention'], ['timeline']],
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <FormDialog title="Retention" action="Save" reason={problem} submit={save} onClose={onClose}>
      <Field label="Keep records for" error={problem} hint="Each host also keeps at most 200,000 changes.">
        <Input inputMode="numeric" suffix="days" value={text} onChange={event => setText(event.target.value)} />
      </Field>
      {problem === null && days < retention.days && (
        <Notice tone="warn">Records older than {days} days will be deleted permanently. Export them first.</Notice>
      )}
    </FormDialog>
  )
}
