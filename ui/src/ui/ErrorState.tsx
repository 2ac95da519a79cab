import { TriangleAlert } from 'lucide-react'
import type { ReactNode } from 'react'
import { CopyText } from './CopyText.tsx'

type Props = {
  title: string
  /** `h1` when it replaces the whole page. */
  heading?: 'h1' | 'h2'
  /** What the user can do. */
  message: string
  requestId?: string | undefined
  actions?: ReactNode
}

/** An error instead of content: what happened, what to do, and the request id for support. */
export function ErrorState({ title, heading: Heading = 'h2', message, requestId, actions }: Props) {
  return (
    <div role="alert" className="mx-auto flex max-w-115 flex-col items-center px-6 py-14 text-center">
      <div className="mb-3 flex size-9 items-center justify-center rounded-md bg-bad-soft text-bad">
        <TriangleAlert className="size-4.5" />
      </div>
      <Heading className="text-base font-medium">{title}</Heading>
      <p className="mt-1 text-pretty text-ink-2">{message}</p>
      {requestId && (
        <p className="mt-2 text-xs text-ink-3">
          Request <CopyText text={requestId} label="request ID" />
        </p>
      )}
      {actions && <div className="mt-4 flex flex-wrap justify-center gap-2">{actions}</div>}
    </div>
  )
}
