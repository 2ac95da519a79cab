import { useRef, useState } from 'react'
import { FormDialog } from '../components/FormDialog.tsx'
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
  /** There is one, which the title and the typed phrase name. */
  byName?: boolean
  reason?: string | null
  onClose: () => void
  onDelete: () => void
}

/** Asks before the selected volumes or images are deleted. */
export function BulkDelete({
  noun,
  message,
  names,
  skipped,
  typed = false,
  byName = false,
  onClose,
  onDelete,
  ...props
}: Props) {
  const [text, setText] = useState('')
  const input = useRef<HTMLInputElement>(null)
  const phrase = byName ? String(names) : `delete ${names.length}`
  const reason = props.reason ?? (typed && text !== phrase ? `Type ${phrase} to confirm` : null)
  return (
    <FormDialog
      role="alertdialog"
      size="sm"
      onClose={onClose}
      title={`Delete ${byName ? phrase : plural(names.length, noun)}?`}
      description={message}
      {...(typed && { initialFocus: input })}
      action="Delete"
      reason={reason}
      danger
      requests={onDelete}
      onSubmit={() => {
        onClose()
        onDelete()
      }}
    >
      {!byName && <NameList names={names} />}
      <SkippedNotice count={skipped} noun={noun} />
      {typed && <TypedPhrase ref={input} phrase={phrase} typed={text} onChange={setText} />}
    </FormDialog>
  )
}
