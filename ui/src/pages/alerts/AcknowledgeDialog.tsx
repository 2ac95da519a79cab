import { useState } from 'react'
import type { Alert } from '../../../../mgmt/api-types.ts'
import { ALERTS_KEY } from '../../api/alert-queries.ts'
import { api } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'

export function AcknowledgeDialog({ alert, onClose }: { alert: Alert; onClose: () => void }) {
  const [comment, setComment] = useState('')
  const acknowledge = useAction({
    title: 'Acknowledge alert',
    quiet: true,
    run: () => api('POST', '/alerts/{id}/actions/acknowledge', { params: { id: alert.id }, body: { comment } }),
    refresh: [ALERTS_KEY],
    onSuccess: onClose,
  })
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title="Acknowledge alert"
      description={`${alert.title}. Other users will see that you are handling it, and it no longer counts as a new alert.`}
      action="Acknowledge"
      submit={acknowledge}
    >
      <Field label="Comment" hint="Optional" error={fieldErrors(acknowledge.error).comment}>
        <Input value={comment} onChange={event => setComment(event.target.value)} />
      </Field>
    </FormDialog>
  )
}
