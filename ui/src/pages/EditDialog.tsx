import type { ReactNode } from 'react'
import type { Image, Volume } from '../../../mgmt/api-types.ts'
import type { Named } from '../actions/action.ts'
import { api } from '../api/client.ts'
import { byId } from '../api/current.ts'
import { toFailure } from '../api/errors.ts'
import { FormDialog } from '../components/FormDialog.tsx'
import { type FormState, useForm } from '../forms/useForm.ts'
import { Field } from '../ui/Field.tsx'
import { Input, TextArea } from '../ui/Input.tsx'
import { nameProblem, takenNames } from './names.ts'

type Names = { name: string; description: string }

interface Props {
  item: Named
  kind: 'images' | 'volumes' | 'pools'
  /** All resources of this kind, because names are unique. */
  others: readonly Named[] | undefined
  form: Omit<FormState<Names>, 'field' | 'toggle'>
  /** Further fields, and why they cannot be saved. */
  children?: ReactNode
  problem?: string | null
  onClose: () => void
}

const TEXTS = { images: 'image', volumes: 'volume', pools: 'pool' } as const

/** The frame of a form that begins with a name and a description. */
export function NamesDialog({ item, kind, others, form, children, problem, onClose }: Props) {
  const { errors } = form
  const isTaken = form.error && toFailure(form.error).code === 'name_taken'
  const refusedName = isTaken ? `Another ${TEXTS[kind]} already has this name.` : null
  const nameIssue = nameProblem(form.draft.name, takenNames(others, item.id), TEXTS[kind])
  const reason = nameIssue ?? problem ?? form.unchanged
  return (
    <FormDialog size="sm" onClose={onClose} title={`Edit ${item.name}`} action="Save" reason={reason} submit={form}>
      <Field label="Name" error={nameIssue ?? refusedName ?? errors.name}>
        <Input {...form.text('name')} />
      </Field>
      <Field label="Description" error={errors.description}>
        <TextArea rows={3} {...form.text('description')} />
      </Field>
      {children}
    </FormDialog>
  )
}

type EditProps = Pick<Props, 'others' | 'onClose'> & { kind: 'images' | 'volumes'; item: Image | Volume }

/** Changes name and description of an image or a volume. */
export function EditDialog(props: EditProps) {
  const { item, kind, onClose } = props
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
  return <NamesDialog {...props} form={form} />
}
