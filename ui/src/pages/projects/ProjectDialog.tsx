import { useState } from 'react'
import type { Project } from '../../../../mgmt/api-types.ts'
import { freePart } from '../../../../mgmt/src/access/projects/address-range.rules.ts'
import { useProjects } from '../../api/access-queries.ts'
import type { Tagged } from '../../api/client.ts'
import { api } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useNavigateTo } from '../../components/Link.tsx'
import { useAction } from '../../components/useAction.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { MultiPicker } from '../../ui/MultiPicker.tsx'
import { paths } from '../../util/paths.ts'
import { NameFields } from '../NameFields.tsx'
import { DiskLimitFields, limitsFrom, textsOf } from '../vms/hardware/DiskLimitFields.tsx'
import { useShareable } from './useShareable.ts'

const EMPTY: Project['config'] = { description: '', addressRange: null, poolIds: [], networkIds: [], imageIds: [] }

const HINTS = {
  poolIds: 'Every project can use the local storage of the hosts.',
  networkIds: 'Guests in a shared network can reach those of other projects.',
  imageIds: 'Members can also upload their own.',
}

export function ProjectDialog({ project, onClose }: { project?: Tagged<Project>; onClose: () => void }) {
  const ranges = useProjects().flatMap(({ config }) => config.addressRange ?? [])
  const [draft, setBody] = useState(() => ({
    name: project?.name ?? '',
    ...(project?.config ?? { ...EMPTY, addressRange: freePart('10.192.0.0/10', 20, ranges) }),
  }))
  const [texts, setTexts] = useState(() => textsOf(draft.diskLimits))
  const { limits, problem } = limitsFrom(texts)
  // Without limits the field is left out, because it needs feature level 3.
  const body = draft.diskLimits || Object.keys(limits).length > 0 ? { ...draft, diskLimits: limits } : draft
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
      reason={body.name ? problem : 'Enter a name'}
      submit={save}
      onClose={onClose}
    >
      <NameFields draft={draft} error={save.error} onChange={setBody} />
      <Field
        label="Address range"
        error={fieldErrors(save.error).addressRange}
        hint="Members can create private networks in it. It must not be in use elsewhere in your network."
      >
        <Input
          value={body.addressRange ?? ''}
          onChange={({ target }) => setBody({ ...draft, addressRange: target.value.trim() || null })}
        />
      </Field>
      {useShareable().map(({ field, ...picker }) => (
        <MultiPicker
          key={field}
          {...picker}
          hint={HINTS[field]}
          value={body[field]}
          onChange={ids => setBody({ ...draft, [field]: ids })}
        />
      ))}
      <fieldset className="flex flex-col gap-2">
        <legend className="mb-1.5 text-sm font-medium">Limits for each disk</legend>
        <DiskLimitFields texts={texts} onChange={setTexts} />
      </fieldset>
      <Checkbox
        label="Members can raise limits"
        hint="Otherwise they cannot exceed what an administrator has set for a VM or a disk. The limits above always apply."
        checked={draft.membersRaiseLimits ?? false}
        onChange={membersRaiseLimits => setBody({ ...draft, membersRaiseLimits })}
      />
    </FormDialog>
  )
}
