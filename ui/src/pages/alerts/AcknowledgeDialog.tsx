import { type FormEvent, useId, useState } from 'react'
import { ALERTS_KEY } from '../../api/alert-queries.ts'
import { api } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import type { Alert } from '../../api/types.ts'
import { FormError } from '../../components/FormError.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Modal } from '../../ui/Modal.tsx'

export function AcknowledgeDialog({ alert, onClose }: { alert: Alert; onClose: () => void }) {
  const formId = useId()
  const [comment, setComment] = useState('')
  const acknowledge = useAction({
    title: 'Acknowledge alert',
    quiet: true,
    run: () => api('POST', '/alerts/{id}/actions/acknowledge', { params: { id: alert.id }, body: { comment } }),
    refresh: [ALERTS_KEY],
    onSuccess: onClose,
  })
  const submit = (event: FormEvent) => {
    event.preventDefault()
    acknowledge.mutate()
  }
  return (
    <Modal
      open
      size="sm"
      onClose={onClose}
      title="Acknowledge alert"
      description={`${alert.title}. Other users will see that you are handling it, and it no longer counts as a new alert.`}
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" form={formId} variant="primary" busy={acknowledge.isPending}>
            Acknowledge
          </Button>
        </>
      }
    >
      <form id={formId} onSubmit={submit} className="flex flex-col gap-4">
        <Field label="Comment" hint="Optional" error={fieldErrors(acknowledge.error).comment}>
          <Input value={comment} onChange={event => setComment(event.target.value)} />
        </Field>
        <FormError error={acknowledge.error} />
      </form>
    </Modal>
  )
}
