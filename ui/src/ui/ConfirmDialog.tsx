import { type FormEvent, type MouseEvent, useId, useRef, useState } from 'react'
import { confirmStore, type PendingConfirm } from '../stores/confirm.ts'
import { useStore } from '../stores/create-store.ts'
import { Button } from './Button.tsx'
import { Modal } from './Modal.tsx'
import { TypedPhrase } from './TypedPhrase.tsx'

function Question({ request }: { request: PendingConfirm }) {
  const [typed, setTyped] = useState('')
  const formId = useId()
  const input = useRef<HTMLInputElement>(null)
  const { typeName, details } = request
  const mismatch = typeName !== undefined && typed !== typeName
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (!mismatch) request.answer(true)
  }
  const closeAtLink = ({ target }: MouseEvent) => {
    // After the link has handled the click.
    if (target instanceof Element && target.closest('a:not([target])'))
      setTimeout(() => confirmStore.get() === request && request.answer(false))
  }
  return (
    <Modal
      open
      role="alertdialog"
      size="sm"
      onClose={() => request.answer(false)}
      title={request.title}
      description={request.message}
      {...(typeName === undefined ? {} : { initialFocus: input })}
      footer={
        <>
          <Button onClick={() => request.answer(false)}>{request.cancel ?? 'Cancel'}</Button>
          {request.action !== null && (
            <Button
              type="submit"
              form={formId}
              variant={request.danger === false ? 'primary' : 'danger'}
              disabledReason={mismatch ? `Type ${typeName} to confirm` : null}
            >
              {request.action}
            </Button>
          )}
        </>
      }
    >
      {details && (
        <div className="flex flex-col gap-3" onClickCapture={closeAtLink}>
          {details}
        </div>
      )}
      <form id={formId} onSubmit={submit} className={typeName === undefined ? 'hidden' : undefined}>
        {typeName !== undefined && <TypedPhrase ref={input} phrase={typeName} typed={typed} onChange={setTyped} />}
      </form>
    </Modal>
  )
}

/** Shows the questions of `confirm()`. Mounted once. */
export function ConfirmDialog() {
  const request = useStore(confirmStore)
  return request && <Question key={request.title} request={request} />
}
