import { type ReactNode, useState } from 'react'
import { fieldErrors, toFailure } from '../api/errors.ts'
import { FormDialog } from '../components/FormDialog.tsx'
import { useAction } from '../components/useAction.ts'
import { Field } from '../ui/Field.tsx'
import { Input, TextArea } from '../ui/Input.tsx'
import { nameProblem, takenNames } from './names.ts'

interface Named {
  id: string
  name: string
  config: { description: string }
}

interface Props {
  /** As it was when the dialog opened. */
  item: Named
  kind: 'images' | 'volumes' | 'pools'
  /** All resources of this kind, because names are unique. */
  others: readonly Named[] | undefined
  save: (change: { name?: string; description?: string }) => Promise<unknown>
  /** Further fields, and whether they can be saved. */
  children?: ReactNode
  more?: { isChanged: boolean; problem: string | null }
  onClose: () => void
}

const TEXTS = { images: 'image', volumes: 'volume', pools: 'pool' } as const

/** Changes name and description of an image, volume or pool. */
export function EditDialog({ item, kind, others, save: update, children, more, onClose }: Props) {
  const [name, setName] = useState(item.name)
  const [description, setDescription] = useState(item.config.description)
  const taken = takenNames(others, item.id)
  const save = useAction({
    title: `Change ${item.name}`,
    run: () =>
      update({ ...(name !== item.name && { name }), ...(description !== item.config.description && { description }) }),
    done: `${name} saved`,
    refresh: [[kind]],
    onSuccess: onClose,
    quiet: true,
  })
  const errors = fieldErrors(save.error)
  const isTaken = save.error && toFailure(save.error).code === 'name_taken'
  const refusedName = isTaken ? `Another ${TEXTS[kind]} already has this name.` : null
  const nameIssue = nameProblem(name, taken, TEXTS[kind])
  const unchanged = name === item.name && description === item.config.description && more?.isChanged !== true
  const reason = nameIssue ?? more?.problem ?? (unchanged ? 'No changes to save' : null)
  return (
    <FormDialog size="sm" onClose={onClose} title={`Edit ${item.name}`} action="Save" reason={reason} submit={save}>
      <Field label="Name" error={nameIssue ?? refusedName ?? errors.name}>
        <Input value={name} onChange={event => setName(event.target.value)} />
      </Field>
      <Field label="Description" error={errors.description}>
        <TextArea rows={3} value={description} onChange={event => setDescription(event.target.value)} />
      </Field>
      {children}
    </FormDialog>
  )
}
