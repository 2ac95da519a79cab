import { useState } from 'react'
import type { SecurityGroup } from '../../../../mgmt/api-types.ts'
import { DEFAULT_PROJECT_ID } from '../../../../mgmt/src/core/api/project-id.ts'
import { useProjects } from '../../api/access-queries.ts'
import type { Tagged } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useNavigateTo } from '../../components/Link.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { MultiPicker } from '../../ui/MultiPicker.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { paths } from '../../util/paths.ts'
import { byName } from '../../util/sort.ts'
import { securityApi } from './security-api.ts'

const SCOPES = [
  { value: 'only', label: 'Selected projects', description: 'All VMs of the projects that you choose.' },
  { value: 'all-except', label: 'All projects', description: 'Also those that are created later.' },
] as const

/** Creates a mandatory group, or changes its projects. */
export function MandatoryGroupDialog({ existing, onClose }: { existing?: Tagged<SecurityGroup>; onClose: () => void }) {
  // Saving fails when the group has changed since the dialog was opened.
  const [before] = useState(existing)
  const [name, setName] = useState(before?.name ?? '')
  const [description, setDescription] = useState(before?.config.description ?? '')
  const [mandatory, setMandatory] = useState(before?.config.mandatory ?? { scope: 'only' as const, projectIds: [] })
  const projects = useProjects().toSorted(byName)
  const go = useNavigateTo()

  const settings = { name: name.trim(), description, mandatory }
  const save = useAction({
    title: 'Save the mandatory group',
    run: () =>
      before
        ? securityApi.update(before, settings)
        : securityApi.create({ ...settings, projectId: DEFAULT_PROJECT_ID }),
    done: group => `${group.name} ${before ? 'saved' : 'created'}`,
    refresh: [['security-groups']],
    onSuccess: group => (before ? onClose() : go(paths.securityGroup(group.id))),
    quiet: true,
  })
  return (
    <FormDialog
      title={before ? `Edit ${before.name}` : 'Create mandatory group'}
      description="Its rules come before those of other groups, and members of projects cannot change or leave it."
      action={before ? 'Save' : 'Create'}
      reason={settings.name === '' ? 'Enter a name' : null}
      submit={save}
      onClose={onClose}
    >
      <Field label="Name" required>
        <Input value={name} onChange={event => setName(event.target.value)} />
      </Field>
      <Field label="Description">
        <Input value={description} onChange={event => setDescription(event.target.value)} />
      </Field>
      <RadioCards
        label="Applies to"
        cards={SCOPES}
        value={mandatory.scope}
        onChange={scope => setMandatory({ scope, projectIds: [] })}
      />
      <MultiPicker
        label={mandatory.scope === 'only' ? 'Projects' : 'Except'}
        nouns={['a project', 'projects']}
        items={projects.map(project => ({ value: project.id, label: project.name }))}
        value={mandatory.projectIds}
        onChange={projectIds => setMandatory({ ...mandatory, projectIds })}
      />
      <Notice tone="warn" title="This applies to running VMs at once">
        Even without rules, they can only use the MAC addresses of their adapters. Nested VMs and bridged containers
        lose their connection.
      </Notice>
    </FormDialog>
  )
}
