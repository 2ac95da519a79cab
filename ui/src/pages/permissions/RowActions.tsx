import { Pencil, Trash2 } from 'lucide-react'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { confirmDeletion } from '../../components/confirm-deletion.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { IconButton } from '../../ui/IconButton.tsx'

type Props = {
  kind: 'grants' | 'roles' | 'user-groups'
  id: string
  name: string
  onEdit?: () => void
}

const QUESTIONS = {
  grants: { action: 'Revoke', message: 'It takes effect at once, and closes the consoles that it allowed.' },
  roles: { action: 'Delete', message: 'No grant uses this role.' },
  'user-groups': {
    action: 'Delete',
    message: 'It has no grants. Its users are kept.',
  },
}

export function RowActions({ kind, id, name, onEdit }: Props) {
  const denied = useDenied('settings:write')
  const title = `${QUESTIONS[kind].action} ${name}`
  const remove = useAction({
    title,
    run: () => api('DELETE', `/${kind}/{id}`, { params: { id }, ifMatch: '*' }),
    refresh: [[kind]],
  })
  const ask = async () => {
    const asked =
      kind === 'grants'
        ? confirm({ title: `${title}?`, ...QUESTIONS[kind] })
        : confirmDeletion(kind, { id, name }, QUESTIONS[kind])
    if (await asked) remove.mutate()
  }
  return (
    <span className="flex justify-end gap-1">
      {onEdit && <IconButton label={`Edit ${name}`} icon={<Pencil />} disabledReason={denied} onClick={onEdit} />}
      <IconButton label={title} icon={<Trash2 />} disabledReason={denied} onClick={() => void ask()} />
    </span>
  )
}
