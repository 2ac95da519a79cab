import type { ReactNode } from 'react'
import type { Image, Volume } from '../../../mgmt/api-types.ts'
import { nameProblem } from '../../../mgmt/src/core/api/name.rules.ts'
import type { Named } from '../actions/action.ts'
import { api } from '../api/client.ts'
import { byId } from '../api/current.ts'
import { FormDialog } from '../components/FormDialog.tsx'
import { type FormState, useForm } from '../forms/useForm.ts'
import { Field } from '../ui/Field.tsx'
import { Input, TextArea } from '../ui/Input.tsx'

type Names = { name: string; description: string }

interface Props {
  item: Named
  form: Omit<FormState<Names>, 'field' | 'toggle'>
  /** Further fields, and why they cannot be saved. */
  children?: ReactNode
  problem?: string | null
  onClose: () => void
}

/** The frame of a form that begins with a name and a description. */
export function NamesDialog({ item, form, children, problem, onClose }: Props) {
  const { errors } = form
  const nameIssue = nameProblem(form.draft.name)
  const reason = nameIssue ?? problem ?? form.unchanged
  return (
    <FormDialog size="sm" onClose={onClose} title={`Edit ${item.name}`} action="Save" reason={reason} submit={form}>
      <Field label="Name" error={nameIssue ?? errors.name}>
        <Input {...form.text('name')} />
      </Field>
      <Field label="Description" error={errors.description}>
        <TextArea rows={3} {...form.text('description')} />
      </Field>
      {children}
    </FormDialog>
  )
}

type EditProps = Pick<Props, 'onClose'> & { kind: 'images' | 'volumes'; item: Image | Volume }

/** Changes name and description of an image or a volume. */
export function EditDialog({ item, kind, onClose }: EditProps) {
  const form = useForm({
    resource: item,
    read: byId(`/${kind}/{id}`),
    toDraft: ({ name, config }) => ({ name, description: config.description }),
    save: (_, { changes, ifMatch }) =>
      api('PATCH', `/${kind}/{id}`, { params: { id: item.id }, body: changes, ifMatch }),
    done: (_, { name }) => `${name} saved`,
    refresh: [[kind]],
    onSuccess: onClose,
  })
  return <NamesDialog item={item} form={form} onClose={onClose} />
}
