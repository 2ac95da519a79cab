import type { SecurityGroup } from '../../../../mgmt/api-types.ts'
import { DEFAULT_PROJECT_ID } from '../../../../mgmt/src/core/api/project-id.ts'
import type { Tagged } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useNavigateTo } from '../../components/Link.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { paths } from '../../util/paths.ts'
import { ProjectsPicker } from '../projects/ProjectsPicker.tsx'
import { securityApi } from './security-api.ts'

const SCOPES = [
  { value: 'only', label: 'Selected projects', description: 'All VMs of the projects that you choose.' },
  { value: 'all-except', label: 'All projects', description: 'Also those that are created later.' },
] as const

const draftOf = (group: SecurityGroup | undefined) => ({
  name: group?.name ?? '',
  description: group?.config.description ?? '',
  mandatory: group?.config.mandatory ?? { scope: 'only' as const, projectIds: [] },
})

const bodyOf = (draft: ReturnType<typeof draftOf>) => ({ ...draft, name: draft.name.trim() })

/** Creates a mandatory group, or changes its projects. */
export function MandatoryGroupDialog({ existing, onClose }: { existing?: Tagged<SecurityGroup>; onClose: () => void }) {
  const go = useNavigateTo()

  const form = useForm({
    resource: existing,
    read: securityApi.read,
    toDraft: draftOf,
    create: draft => securityApi.create({ ...bodyOf(draft), projectId: DEFAULT_PROJECT_ID }),
    save: (draft, { current, ifMatch }) => securityApi.update(current, bodyOf(draft), ifMatch),
    done: group => `${group.name} ${existing ? 'saved' : 'created'}`,
    refresh: [['security-groups']],
    onSuccess: group => (existing ? onClose() : go(paths.securityGroup(group.id))),
  })
  const { name, mandatory } = form.draft
  return (
    <FormDialog
      title={existing ? `Edit ${existing.name}` : 'Create mandatory group'}
      description="Its rules come before those of other groups, and members of projects cannot change or leave it."
      action={existing ? 'Save' : 'Create'}
      reason={name.trim() === '' ? 'Enter a name' : null}
      submit={form}
      onClose={onClose}
    >
      <Field label="Name" required>
        <Input {...form.text('name')} />
      </Field>
      <Field label="Description">
        <Input {...form.text('description')} />
      </Field>
      <RadioCards
        label="Applies to"
        cards={SCOPES}
        value={mandatory.scope}
        onChange={scope => form.change({ mandatory: { scope, projectIds: [] } })}
      />
      <ProjectsPicker
        label={mandatory.scope === 'only' ? 'Projects' : 'Except'}
        value={mandatory.projectIds}
        onChange={projectIds => form.change({ mandatory: { ...mandatory, projectIds } })}
      />
      <Notice tone="warn" title="This applies to running VMs at once">
        Even without rules, they can only use the MAC addresses of their adapters. Nested VMs and bridged containers
        lose their connection.
      </Notice>
    </FormDialog>
  )
}
