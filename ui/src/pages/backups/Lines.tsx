import type { ReactNode } from 'react'

/** A table cell with a note below its content. */
export function Lines({ children, note }: { children: ReactNode; note: ReactNode }) {
  return (
    <span className="flex max-w-72 flex-col gap-0.5 py-2 whitespace-normal">
      {children}
      {note && <span className="text-xs break-words text-ink-2">{note}</span>}
    </span>
  )
}
