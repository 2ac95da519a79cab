import type { ReactNode } from 'react'
import { CopyAs } from '../components/copy-as/CopyAs.tsx'
import { FormError } from '../components/FormError.tsx'
import { Button } from '../ui/Button.tsx'
import { cx } from '../util/cx.ts'
import { Form, type Progress } from './Form.tsx'

type Props = {
  submit: Progress & { mutate(): void }
  /** Label of the main button. */
  action?: string
  primary?: boolean
  /** Why the form cannot be sent yet. */
  reason?: string | null | undefined
  /** Asked before the form is sent. */
  mayProceed?: (() => Promise<boolean>) | undefined
  /** Further buttons. */
  secondary?: ReactNode
  /** True while the fields show the error themselves. */
  hidesError?: boolean
  label?: string
  className?: string
  children: ReactNode
}

/** The frame of a form on a page: its fields, its error and its buttons. */
export function CardForm({ submit, action = 'Save', reason, mayProceed, children, ...props }: Props) {
  const send = async () => {
    if (mayProceed === undefined || (await mayProceed())) submit.mutate()
  }
  return (
    <Form
      aria-label={props.label}
      submit={submit}
      reason={reason}
      onSubmit={send}
      className={cx('flex flex-col gap-4 py-1', props.className)}
    >
      {children}
      {!props.hidesError && <FormError error={submit.error} />}
      <div className="flex flex-wrap gap-2">
        <Button
          type="submit"
          variant={props.primary ? 'primary' : 'default'}
          busy={submit.isPending}
          disabledReason={reason}
        >
          {action}
        </Button>
        <CopyAs reason={reason} requests={mayProceed && (() => submit.mutate())} />
        {props.secondary}
      </div>
    </Form>
  )
}
