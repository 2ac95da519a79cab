import { type ReactNode, useEffect, useId, useState } from 'react'
import { Form, type Progress } from '../forms/Form.tsx'
import { Button } from '../ui/Button.tsx'
import { Modal, type ModalProps } from '../ui/Modal.tsx'
import { CopyAs } from './copy-as/CopyAs.tsx'
import { FormError } from './FormError.tsx'
import { revealFirstError } from './focus.ts'

/** `onSubmit` is for an action that takes an argument, or for a form that checks its fields when sent. */
export type Submission =
  { submit: Progress & { mutate(): void }; onSubmit?: undefined } | { submit?: Progress; onSubmit: () => void }

export type FormDialogProps = Omit<ModalProps, 'open' | 'footer' | 'isChanged'> & {
  /** Label of the main button: a verb. */
  action: ReactNode
  /** Why the form cannot be sent yet. */
  reason?: string | null | undefined
  danger?: boolean | undefined
  /** Further buttons, at the left. */
  secondary?: ReactNode
  /** Label of the other button: Close when the dialog stays open after its action; null for none. */
  cancel?: 'Cancel' | 'Close' | 'Stop' | null
  /** Turns off the browser's own checks, for a form that shows better ones. */
  noValidate?: boolean
  /** For Copy as: makes the requests, if submitting does more than that. Null if a script could not send them. */
  requests?: (() => unknown) | null | undefined
}

/** The frame of every form in a dialog. Its error stays beside the buttons, because the fields may be scrolled. */
export function FormDialog(props: FormDialogProps & Submission) {
  const {
    action,
    reason,
    danger,
    secondary,
    cancel = 'Cancel',
    noValidate,
    requests,
    submit,
    onSubmit,
    children,
    ...modal
  } = props
  const { isPending = false, error } = submit ?? {}
  const formId = useId()
  const [isChanged, setChanged] = useState(false)
  useEffect(() => {
    if (error) revealFirstError(formId)
  }, [error, formId])
  const send = () => {
    if (props.onSubmit === undefined) return props.submit.mutate()
    props.onSubmit()
    revealFirstError(formId)
  }
  const footer = (
    <>
      <div className="max-h-40 w-full overflow-y-auto empty:hidden">
        <FormError error={error} />
      </div>
      <div className="mr-auto flex flex-wrap gap-2 empty:hidden">
        {secondary}
        {requests !== null && (requests ?? submit) && <CopyAs form={formId} reason={reason} requests={requests} />}
      </div>
      {cancel && (
        <Button disabledReason={modal.locked ? 'This cannot be interrupted' : null} onClick={modal.onClose}>
          {cancel}
        </Button>
      )}
      <Button
        type="submit"
        form={formId}
        variant={danger ? 'danger' : 'primary'}
        busy={isPending}
        disabledReason={reason}
      >
        {action}
      </Button>
    </>
  )
  return (
    <Modal open {...modal} isChanged={isChanged} footer={footer}>
      <Form
        id={formId}
        submit={submit}
        reason={reason}
        onUnsaved={setChanged}
        onSubmit={send}
        noValidate={noValidate}
        className="flex flex-col gap-4"
      >
        {children}
      </Form>
    </Modal>
  )
}
