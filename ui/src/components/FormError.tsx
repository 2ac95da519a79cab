import { useRef } from 'react'
import { isDeclined, toFailure } from '../api/errors.ts'
import { ConflictNotice, EditConflict } from '../forms/ConflictNotice.tsx'
import { useFieldMarks } from '../forms/useFieldMarks.ts'
import { CopyText } from '../ui/CopyText.tsx'
import { Notice } from '../ui/Notice.tsx'

/** Why a form was refused: at the fields that it is about, or else above the buttons. */
export function FormError({ error }: { error: unknown }) {
  const anchor = useRef<HTMLDivElement>(null)
  const message = useFieldMarks(error, anchor)
  if (!error || isDeclined(error) || message === null) return null
  if (error instanceof EditConflict) return <ConflictNotice conflict={error} />
  const failure = toFailure(error)
  return (
    <div ref={anchor} className="contents">
      <Notice tone="bad" title={message ?? failure.message}>
        {failure.requestId && (
          <span className="text-xs">
            Request <CopyText text={failure.requestId} label="request ID" />
          </span>
        )}
      </Notice>
    </div>
  )
}
