import { type FormEvent, type ReactNode, useId } from 'react'
import { FormError } from '../../components/FormError.tsx'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Modal, type ModalProps } from '../../ui/Modal.tsx'

type Props = Pick<ModalProps, 'title' | 'description' | 'size' | 'onClose' | 'children'> & {
  action: string
  /** Why the form cannot be sent yet. */
  reason: string | null
  busy: boolean
  danger?: boolean
  error: unknown
  onSubmit: () => void
}

/** A dialog with one form. Its error stays beside the buttons, because the form may be scrolled. */
export function FormDialog({ action, reason, busy, danger, error, onSubmit, children, ...modal }: Props) {
  const formId = useId()
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null && !busy) onSubmit()
  }
  const footer = (
    <>
      <div className="w-full empty:hidden">
        <FormError error={error} />
      </div>
      <Button onClick={modal.onClose}>Cancel</Button>
      <Button type="submit" form={formId} variant={danger ? 'danger' : 'primary'} busy={busy} disabledReason={reason}>
        {action}
      </Button>
    </>
  )
  return (
    <Modal open {...modal} footer={footer}>
      <form id={formId} onSubmit={submit} className="flex flex-col gap-4">
        {children}
      </form>
    </Modal>
  )
}

export function Section({ title, children }: { title: string; children: ReactNode }) {
  return (
    <fieldset className="flex min-w-0 flex-col gap-3 border-t pt-3">
      <legend className="pr-2 text-sm font-semibold">{title}</legend>
      {children}
    </fieldset>
  )
}

type NumberProps = {
  label: string
  hint?: string
  suffix?: string
  min?: number
  max: number
  /** Null while the field is empty. */
  value: number | null
  onChange: (value: number | null) => void
}

export function NumberField({ label, hint, value, onChange, min = 1, ...input }: NumberProps) {
  return (
    <Field label={label} hint={hint}>
      <Input
        {...input}
        type="number"
        min={min}
        value={value ?? ''}
        onChange={({ target }) => onChange(target.value === '' ? null : Number(target.value))}
      />
    </Field>
  )
}
