import { useState } from 'react'
import { freePart } from '../../../../mgmt/src/access/projects/address-range.rules.ts'
import { useProjects } from '../../api/access-queries.ts'
import type { Tagged } from '../../api/client.ts'
import { api } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import type { Project } from '../../api/types.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useNavigateTo } from '../../components/Link.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { MultiPicker } from '../../ui/MultiPicker.tsx'
import { paths } from '../../util/paths.ts'
import { NameFields } from '../NameFields.tsx'
import { useShareable } from './useShareable.ts'

const EMPTY: Project['config'] = { description: '', addressRange: null, poolIds: [], networkIds: [], imageIds: [] }

const HINTS = {
  poolIds: 'Every project can use the local storage of the hosts.',
  networkIds: 'Guests in a shared network can reach those of other projects.',
  imageIds: 'Members can also upload their own.',
}

export function ProjectDialog({ project, onClose }: { project?: Tagged<Project>; onClose: () => void }) {
  const ranges = useProjects().flatMap(({ config }) => config.addressRange ?? [])
  const [body, setBody] = useState(() => ({
    name: project?.name ?? '',
    ...(project?.config ?? { ...EMPTY, addressRange: freePart('10.192.0.0/10', 20, ranges) }),
  }))
  const go = useNavigateTo()
  const title = project ? `Edit ${project.name}` : 'Create project'
  const save = useAction({
    title,
    quiet: true,
    run: () =>
      project
        ? api('PATCH', '/projects/{id}', { params: { id: project.id }, ifMatch: project.etag, body })
        : api('POST', '/projects', { body }),
    refresh: [['projects']],
    onSuccess: ({ id }) => (project ? onClose() : go(paths.project(id))),
  })
  return (
    <FormDialog
      title={title}
      action={project ? 'Save' : 'Create'}
      reason={body.name ? null : 'Enter a name'}
      submit={save}
      onClose={onClose}
    >
      <NameFields draft={body} error={save.error} onChange={setBody} />
      <Field
        label="Address range"
        error={fieldErrors(save.error).addressRange}
        hint="Members can create private networks in it. It must not be in use elsewhere in your network."
      >
        <Input
          value={body.addressRange ?? ''}
          onChange={({ target }) => setBody({ ...body, addressRange: target.value.trim() || null })}
        />
      </Field>
      {useShareable().map(({ field, ...picker }) => (
        <MultiPicker
          key={field}
          {...picker}
          hint={HINTS[field]}
          value={body[field]}
          onChange={ids => setBody({ ...body, [field]: ids })}
        />
      ))}
    </FormDialog>
  )
}
