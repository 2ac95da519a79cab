import type { ReactNode } from 'react'
import { api } from '../../api/client.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'

type Props = {
  kind: 'alert-rules' | 'notification-channels' | 'silences'
  item: { id: string; name: string }
  /** Of deleting it. */
  consequence: string
  denied: string | null
  onEdit: () => void
  children?: ReactNode
}

export function RowActions({ kind, item: { id, name }, consequence, denied, onEdit, children }: Props) {
  const remove = useAction({
    title: `Delete ${name}`,
    run: () => api('DELETE', `/${kind}/{id}`, { params: { id }, ifMatch: '*' }),
    refresh: [[kind]],
  })
  const askToRemove = async () => {
    if (await confirm({ title: `Delete ${name}?`, message: consequence, action: 'Delete' })) remove.mutate()
  }
  return (
    <span className="flex justify-end gap-1">
      {children}
      <Button size="sm" variant="ghost" aria-label={`Edit ${name}`} disabledReason={denied} onClick={onEdit}>
        Edit
      </Button>
      <Button
        size="sm"
        variant="ghost"
        aria-label={`Delete ${name}`}
        disabledReason={denied}
        onClick={() => void askToRemove()}
      >
        Delete
      </Button>
    </span>
  )
}
