import type { ReactNode } from 'react'
import { FormDialog } from '../../components/FormDialog.tsx'

type Props = {
  noun: string
  /** Undefined for a new one. */
  editedName?: string | undefined
  description?: string
  /** Why it cannot be saved yet. */
  missing: string | null
  save: { mutate(): void; isPending: boolean; error: unknown }
  onClose: () => void
  children: ReactNode
}

/** Creates or edits a rule, channel or silence. */
export function ItemDialog({ noun, editedName, missing, save, ...form }: Props) {
  return (
    <FormDialog
      {...form}
      title={editedName === undefined ? `Create ${noun}` : `Edit ${editedName}`}
      action={editedName === undefined ? 'Create' : 'Save'}
      reason={missing}
      submit={save}
    />
  )
}
