import { type FormEvent, useId, useRef, useState } from 'react'
import { Button } from '../ui/Button.tsx'
import { Modal } from '../ui/Modal.tsx'
import { TypedPhrase } from '../ui/TypedPhrase.tsx'
import { plural } from '../util/units.ts'
import { NameList, SkippedNotice } from './vms/NameList.tsx'

type Props = {
  noun: string
  /** Consequences, in one or two sentences. */
  message: string
  names: readonly string[]
  /** How many of the selected cannot be deleted now. */
  skipped: number
  /** Data would be lost: the user has to type how many are deleted. */
  typed?: boolean
  onClose: () => void
  onDelete: () => void
}

/** Asks before the selected volumes or images are deleted. */
export function BulkDelete({ noun, message, names, skipped, typed = false, onClose, onDelete }: Props) {
  const [text, setText] = useState('')
  const input = useRef<HTMLInputElement>(null)
  const formId = useId()
  const phrase = `delete ${names.length}`
  const reason = typed && text !== phrase ? `Type ${phrase} to confirm` : null
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) onDelete()
  }
  return (
    <Modal
      open
      role="alertdialog"
      size="sm"
      onClose={onClose}
      title={`Delete ${plural(names.length, noun)}?`}
      description={message}
      {...(typed && { initialFocus: input })}
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" form={formId} variant="danger" disabledReason={reason}>
            Delete
          </Button>
        </>
      }
    >
      <form id={formId} onSubmit={submit} className="flex flex-col gap-4">
        <NameList names={names} />
        <SkippedNotice count={skipped} noun={noun} />
        {typed && <TypedPhrase ref={input} phrase={phrase} typed={text} onChange={setText} />}
      </form>
    </Modal>
  )
}
