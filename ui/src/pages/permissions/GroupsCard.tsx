import { useQuery } from '@tanstack/react-query'
import { Plus } from 'lucide-react'
import { useState } from 'react'
import type { UserGroup } from '../../../../mgmt/api-types.ts'
import { accessQueries } from '../../api/access-queries.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { byId } from '../../api/current.ts'
import { users } from '../../api/user-queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Field } from '../../ui/Field.tsx'
import { TextArea } from '../../ui/Input.tsx'
import { MultiPicker } from '../../ui/MultiPicker.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { NameFields } from '../NameFields.tsx'
import { RowActions } from './RowActions.tsx'

const draftOf = (group: UserGroup | undefined) => ({
  name: group?.name ?? '',
  description: group?.config.description ?? '',
  users: group?.config.users ?? [],
  directoryGroups: group?.config.externalGroups.join('\n') ?? '',
})

const bodyOf = ({ directoryGroups, ...draft }: ReturnType<typeof draftOf>) => ({
  ...draft,
  externalGroups: directoryGroups.split('\n').flatMap(line => line.trim() || []),
})

function GroupDialog({ group, onClose }: { group: UserGroup | null; onClose: () => void }) {
  const items = useQuery(users()).data?.map(({ name, fullName }) => ({
    value: name,
    label: name,
    description: fullName,
  }))
  const title = group ? `Edit ${group.name}` : 'Create group'
  const form = useForm({
    resource: group ?? undefined,
    read: byId('/user-groups/{id}'),
    toDraft: draftOf,
    create: draft => api('POST', '/user-groups', { body: bodyOf(draft) }),
    save: (draft, { current, ifMatch }) =>
      api('PATCH', '/user-groups/{id}', { params: { id: current.id }, body: bodyOf(draft), ifMatch }),
    refresh: [['user-groups'], ['grants']],
    onSuccess: onClose,
  })
  return (
    <FormDialog
      title={title}
      action={group ? 'Save' : 'Create'}
      reason={form.draft.name ? null : 'Enter a name'}
      submit={form}
      onClose={onClose}
    >
      <NameFields draft={form.draft} error={form.error} onChange={form.change} />
      <MultiPicker label="Users" nouns={['a user', 'users']} items={items} {...form.field('users')} />
      <Field
        label="Directory groups"
        hint="Groups in LDAP, SAML or OpenID Connect whose users are members too, one per line."
      >
        <TextArea rows={3} {...form.text('directoryGroups')} />
      </Field>
    </FormDialog>
  )
}

export function GroupsCard() {
  const query = useQuery(accessQueries.groups())
  const denied = useDenied('settings:write')
  const [edited, setEdited] = useState<UserGroup | null>()
  const add = (
    <Button icon={<Plus />} disabledReason={denied} onClick={() => setEdited(null)}>
      Create group
    </Button>
  )
  const rowOf = ({ id, name, config }: UserGroup) => ({
    key: id,
    cells: [
      name,
      <p key="users" className="max-w-80 truncate">
        {config.users.join(', ')}
      </p>,
      <p key="external" className="max-w-80 truncate">
        {config.externalGroups.join('; ')}
      </p>,
      <RowActions
        key="actions"
        kind="user-groups"
        id={id}
        name={name}
        onEdit={() => setEdited(query.data?.find(group => group.id === id))}
      />,
    ],
  })
  return (
    <Card title="Groups" padded={false} actions={add}>
      <QueryState query={query} what="the groups">
        {groups => (
          <SimpleTable
            label="Groups"
            head={['Name', 'Users', 'Directory groups', '']}
            empty="Grant roles to a group to manage a team in one place."
            rows={groups.map(rowOf)}
          />
        )}
      </QueryState>
      {edited !== undefined && <GroupDialog group={edited} onClose={() => setEdited(undefined)} />}
    </Card>
  )
}
