import type { ReactNode } from 'react'
import { FormDialog as Shell } from '../../components/FormDialog.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import type { ModalProps } from '../../ui/Modal.tsx'

type Props = Pick<ModalProps, 'title' | 'description' | 'size' | 'onClose' | 'children'> & {
  action: string
  /** Why the form cannot be sent yet. */
  reason: string | null
  busy: boolean
  danger?: boolean
  error: unknown
  onSubmit: () => void
  requests?: () => unknown
}

/** The shared frame, for forms that combine the progress and errors of several requests. */
export function FormDialog({ busy, error, ...form }: Props) {
  return <Shell {...form} submit={{ isPending: busy, error }} />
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
