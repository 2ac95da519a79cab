import { useState } from 'react'
import type { Folder } from '../../../../../mgmt/api-types.ts'
import { folderPath, withDescendants } from '../../../../../mgmt/src/model/folders/folder.rules.ts'
import { api } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { compareValues } from '../../../table/columns.ts'
import { Combobox } from '../../../ui/Combobox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import type { FolderActions } from './useFolders.ts'

/** The folders to choose from, by their path; the first option is none. */
export const folderChoices = (folders: readonly Folder[], none = 'No folder') => [
  { value: '', label: none },
  ...folders
    .map(({ id }) => ({ value: id, label: folderPath(folders, id) }))
    .toSorted((a, b) => compareValues(a.label, b.label)),
]

/** Names a new folder in `parentId`, or renames `folder`. */
export function NameFolder(props: {
  actions: FolderActions
  folder?: Folder
  parentId?: string | null
  onClose: () => void
}) {
  const { actions, folder, parentId = null, onClose } = props
  const form = useForm({
    resource: folder,
    read: byId('/folders/{id}'),
    toDraft: folder => ({ name: folder?.name ?? '' }),
    create: body => api('POST', '/folders', { body: { ...body, parentId } }),
    save: (body, { current, ifMatch }) => api('PATCH', '/folders/{id}', { params: { id: current.id }, body, ifMatch }),
    refresh: [['folders']],
    onSuccess: onClose,
  })
  const parent = folderPath(actions.folders, parentId)
  return (
    <FormDialog
      size="sm"
      title={folder ? `Rename ${folder.name}` : 'Create folder'}
      action={folder ? 'Rename' : 'Create'}
      reason={form.draft.name.trim() === '' ? 'Enter a name first' : form.unchanged}
      submit={form}
      onClose={onClose}
    >
      <Field label="Name" hint={parent === '' ? undefined : `In ${parent}`}>
        <Input maxLength={80} {...form.text('name')} />
      </Field>
    </FormDialog>
  )
}

/** Chooses the new folder for VMs or a folder. A folder cannot be moved into its own subfolders. */
export function ChooseFolder(props: {
  actions: FolderActions
  title: string
  /** The current folder; undefined when there are several. */
  from: string | null | undefined
  moving?: Folder
  onClose: () => void
  onChoose: (folderId: string | null) => void
  /** For Copy as, if `onChoose` does more than make requests. */
  requests?: (folderId: string | null) => unknown
}) {
  const { actions, title, from, moving, onClose, onChoose, requests = onChoose } = props
  const [chosen, setChosen] = useState(from ?? '')
  const innerFolders = moving ? withDescendants(actions.folders, moving.id) : undefined
  const items = folderChoices(actions.folders, moving ? 'Top level' : 'No folder').filter(
    ({ value }) => !innerFolders?.has(value),
  )
  return (
    <FormDialog
      size="sm"
      title={title}
      action="Move"
      requests={() => requests(chosen || null)}
      reason={from !== undefined && chosen === (from ?? '') ? 'Choose another folder' : null}
      onClose={onClose}
      onSubmit={() => {
        onClose()
        onChoose(chosen || null)
      }}
    >
      <Field label="Folder">
        <Combobox items={items} value={chosen} onChange={value => setChosen(value ?? '')} />
      </Field>
    </FormDialog>
  )
}
