import { createContext, type ReactNode, use, useId } from 'react'
import { dismissRefusals, useRefusal } from '../stores/refused-fields.ts'
import { cx } from '../util/cx.ts'

type FieldState = { id: string; describedBy: string | undefined; invalid: boolean; required: boolean }
const FieldContext = createContext<FieldState | null>(null)

/** Tells the enclosing form of input for which the browser sends no change event. */
export const ReportInput = createContext(() => {})

/** Attributes that connect a control with the label, hint and error of its field. */
export function useFieldProps(own: { id?: string | undefined } = {}) {
  const field = use(FieldContext)
  return {
    id: own.id ?? field?.id,
    'aria-describedby': field?.describedBy,
    'aria-invalid': field?.invalid || undefined,
    'aria-required': field?.required || undefined,
  }
}

type Props = {
  label: ReactNode
  hint?: ReactNode
  /** The error and how to fix it. Replaces the hint. */
  error?: ReactNode
  /** Its field in the API, or several with spaces between them, if the label has other words. A refusal is shown here. */
  name?: string
  required?: boolean
  children: ReactNode
  className?: string
}

/** A labelled control with a hint or error. */
export function Field({ label, hint, error: own, name, required = false, children, className }: Props) {
  const id = useId()
  const refusal = useRefusal(id)
  const error = own || refusal
  const noteId = `${id}-note`
  const invalid = Boolean(error)
  const describedBy = error || hint ? noteId : undefined
  return (
    <FieldContext value={{ id, describedBy, invalid, required }}>
      <div
        data-field={id}
        onChangeCapture={() => refusal && dismissRefusals([id])}
        data-name={name}
        data-has-error={own ? true : undefined}
        className={cx('flex min-w-0 flex-col gap-1', className)}
      >
        <label htmlFor={id} className="text-sm font-medium">
          {label}
        </label>
        {children}
        {describedBy && (
          <p
            id={noteId}
            role={refusal && 'alert'}
            className={cx('text-xs text-pretty wrap-anywhere', invalid ? 'text-bad' : 'text-ink-3')}
          >
            {error || hint}
          </p>
        )}
      </div>
    </FieldContext>
  )
}
