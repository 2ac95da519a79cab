import type { FormEvent, ReactNode } from 'react'
import { useId } from 'react'
import { FormError } from '../../components/FormError.tsx'
import { Button } from '../../ui/Button.tsx'
import { Modal } from '../../ui/Modal.tsx'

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

/** The frame of the forms for rules, channels and silences. */
export function FormDialog({ noun, editedName, description, missing, save, onClose, children }: Props) {
  const formId = useId()
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (missing === null && !save.isPending) save.mutate()
  }
  return (
    <Modal
      open
      onClose={onClose}
      title={editedName === undefined ? `Create ${noun}` : `Edit ${editedName}`}
      description={description}
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" form={formId} variant="primary" busy={save.isPending} disabledReason={missing}>
            {editedName === undefined ? 'Create' : 'Save'}
          </Button>
        </>
      }
    >
      <form id={formId} onSubmit={submit} className="flex flex-col gap-4">
        {children}
        <FormError error={save.error} />
      </form>
    </Modal>
  )
}
