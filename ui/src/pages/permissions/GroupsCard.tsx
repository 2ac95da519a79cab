import { useQuery } from '@tanstack/react-query'
import { Plus } from 'lucide-react'
import { useState } from 'react'
import type { UserGroup } from '../../../../mgmt/api-types.ts'
import { accessQueries } from '../../api/access-queries.ts'
import { useDenied } from '../../api/can.ts'
import type { Tagged } from '../../api/client.ts'
import { api, getTagged } from '../../api/client.ts'
import { users } from '../../api/user-queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Field } from '../../ui/Field.tsx'
import { TextArea } from '../../ui/Input.tsx'
import { MultiPicker } from '../../ui/MultiPicker.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { NameFields } from '../NameFields.tsx'
import { RowActions } from './RowActions.tsx'

function GroupDialog({ group, onClose }: { group: Tagged<UserGroup> | null; onClose: () => void }) {
  const [names, setNames] = useState({ name: group?.name ?? '', description: group?.config.description ?? '' })
  const [members, setMembers] = useState(group?.config.users ?? [])
  const [external, setExternal] = useState(group?.config.externalGroups.join('\n') ?? '')
  const items = (useQuery(users()).data ?? []).map(({ name, fullName }) => ({
    value: name,
    label: name,
    description: fullName,
  }))
  const body = { ...names, users: members, externalGroups: external.split('\n').flatMap(line => line.trim() || []) }
  const title = group ? `Edit ${group.name}` : 'Create group'
  const save = useAction({
    title,
    quiet: true,
    run: () =>
      group
        ? api('PATCH', '/user-groups/{id}', { params: { id: group.id }, ifMatch: group.etag, body })
        : api('POST', '/user-groups', { body }),
    refresh: [['user-groups'], ['grants']],
    onSuccess: onClose,
  })
  return (
    <FormDialog
      title={title}
      action={group ? 'Save' : 'Create'}
      reason={names.name ? null : 'Enter a name'}
      submit={save}
      onClose={onClose}
    >
      <NameFields draft={names} error={save.error} onChange={setNames} />
      <MultiPicker label="Users" nouns={['a user', 'users']} items={items} value={members} onChange={setMembers} />
      <Field
        label="Directory groups"
        hint="Groups in LDAP, SAML or OpenID Connect whose users are members too, one per line."
      >
        <TextArea rows={3} value={external} onChange={({ target }) => setExternal(target.value)} />
      </Field>
    </FormDialog>
  )
}

export function GroupsCard() {
  const query = useQuery(accessQueries.groups())
  const denied = useDenied('settings:write')
  const [edited, setEdited] = useState<Tagged<UserGroup> | null>()
  const edit = useAction({
    title: 'Edit group',
    run: (id: string) => getTagged('/user-groups/{id}', { params: { id } }),
    onSuccess: group => setEdited(group),
  })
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
      <RowActions key="actions" kind="user-groups" id={id} name={name} onEdit={() => edit.mutate(id)} />,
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
