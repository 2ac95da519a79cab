import type { Project } from '../../../../mgmt/api-types.ts'
import { freePart } from '../../../../mgmt/src/access/projects/address-range.rules.ts'
import { useProjects } from '../../api/access-queries.ts'
import type { Tagged } from '../../api/client.ts'
import { api } from '../../api/client.ts'
import { byId } from '../../api/current.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useNavigateTo } from '../../components/Link.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { MultiPicker } from '../../ui/MultiPicker.tsx'
import { paths } from '../../util/paths.ts'
import { NameFields } from '../NameFields.tsx'
import { entriesOf } from '../security-groups/security-view.ts'
import { DiskLimitFields, limitsFrom, textsOf } from '../vms/hardware/DiskLimitFields.tsx'
import { useShareable } from './useShareable.ts'

const EMPTY: Project['config'] = { description: '', addressRange: null, poolIds: [], networkIds: [], imageIds: [] }

const HINTS = {
  poolIds: 'Every project can use the local storage of the hosts.',
  networkIds: 'Guests in a shared network can reach those of other projects.',
  imageIds: 'Members can also upload their own.',
}

const draftOf = (project: Project | undefined, usedRanges: string[]) => ({
  name: project?.name ?? '',
  ...(project?.config ?? { ...EMPTY, addressRange: freePart('10.192.0.0/10', 20, usedRanges) }),
  limits: textsOf(project?.config.diskLimits),
  reach: project?.config.reachableSubnets?.join(', ') ?? '',
})

function bodyOf({ limits: texts, reach, ...rest }: ReturnType<typeof draftOf>) {
  // An empty field leaves a project of an earlier version as it is, with all its reach.
  const reachableSubnets = entriesOf(reach).filter(each => each.toLowerCase() !== 'none')
  const draft = rest.reachableSubnets || reach.trim() ? { ...rest, reachableSubnets } : rest
  const { limits } = limitsFrom(texts)
  return draft.diskLimits || Object.keys(limits).length > 0 ? { ...draft, diskLimits: limits } : draft
}

export function ProjectDialog({ project, onClose }: { project?: Tagged<Project>; onClose: () => void }) {
  const ranges = useProjects().flatMap(({ config }) => config.addressRange ?? [])
  const go = useNavigateTo()
  const title = project ? `Edit ${project.name}` : 'Create project'
  const form = useForm({
    resource: project,
    read: byId('/projects/{id}'),
    toDraft: project => draftOf(project, ranges),
    create: draft => api('POST', '/projects', { body: bodyOf(draft) }),
    save: (draft, { current, ifMatch }) =>
      api('PATCH', '/projects/{id}', { params: { id: current.id }, body: bodyOf(draft), ifMatch }),
    refresh: [['projects']],
    onSuccess: ({ id }) => (project ? onClose() : go(paths.project(id))),
  })
  const { draft, change } = form
  const { problem } = limitsFrom(draft.limits)
  return (
    <FormDialog
      title={title}
      action={project ? 'Save' : 'Create'}
      reason={draft.name ? problem : 'Enter a name'}
      submit={form}
      onClose={onClose}
    >
      <NameFields draft={draft} error={form.error} onChange={change} />
      <Field
        label="Address range"
        error={form.errors.addressRange}
        hint="Members can create private networks in it. It must not be in use elsewhere in your network."
      >
        <Input
          value={draft.addressRange ?? ''}
          onChange={({ target }) => change({ addressRange: target.value.trim() || null })}
        />
      </Field>
      <Field
        label="Reachable subnets"
        error={form.errors.reachableSubnets}
        hint="Through NAT, its VMs reach the internet, but no private subnets or addresses other than these."
      >
        <Input mono {...form.text('reach')} />
      </Field>
      {useShareable().map(({ field, ...picker }) => (
        <MultiPicker
          key={field}
          {...picker}
          hint={HINTS[field]}
          value={draft[field]}
          onChange={ids => change({ [field]: ids })}
        />
      ))}
      <fieldset className="flex flex-col gap-2">
        <legend className="mb-1.5 text-sm font-medium">Limits for each disk</legend>
        <DiskLimitFields texts={draft.limits} onChange={limits => form.change({ limits })} />
      </fieldset>
      <Checkbox
        label="Members can raise limits"
        hint="Otherwise they cannot exceed what an administrator has set for a VM or a disk. The limits above always apply."
        checked={draft.membersRaiseLimits ?? false}
        onChange={membersRaiseLimits => change({ membersRaiseLimits })}
      />
    </FormDialog>
  )
}
