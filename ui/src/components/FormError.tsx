import { isDeclined, toFailure } from '../api/errors.ts'
import { ConflictNotice, EditConflict } from '../forms/ConflictNotice.tsx'
import { CopyText } from '../ui/CopyText.tsx'
import { Notice } from '../ui/Notice.tsx'

/** Why a form was refused, above its buttons. */
export function FormError({ error }: { error: unknown }) {
  if (!error || isDeclined(error)) return null
  if (error instanceof EditConflict) return <ConflictNotice conflict={error} />
  const failure = toFailure(error)
  return (
    <Notice tone="bad" title={failure.message}>
      {failure.requestId && (
        <span className="text-xs">
          Request <CopyText text={failure.requestId} label="request ID" />
        </span>
      )}
    </Notice>
  )
}
