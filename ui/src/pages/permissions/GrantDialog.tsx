import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { GrantScope } from '../../api/access-queries.ts'
import { accessQueries } from '../../api/access-queries.ts'
import { api } from '../../api/client.ts'
import { users } from '../../api/user-queries.ts'
import { ExpiryField } from '../../components/ExpiryField.tsx'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Combobox } from '../../ui/Combobox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { ScopeField } from './ScopeField.tsx'

type Subject = { user: string } | { userGroupId: string } | { tokenId: string }

function useSubjects() {
  const item = (subject: Subject, label: string, description: string) => ({
    value: JSON.stringify(subject),
    label,
    description,
  })
  const tokens = useQuery(accessQueries.allTokens()).data?.filter(({ personal }) => !personal) ?? []
  return [
    ...(useQuery(accessQueries.groups()).data ?? []).map(({ id, name }) => item({ userGroupId: id }, name, 'Group')),
    ...(useQuery(users()).data ?? []).map(({ name, role }) =>
      item({ user: name }, name, role === 'none' ? 'User' : `User, already ${role} in all projects`),
    ),
    ...tokens.map(({ id, name }) => item({ tokenId: id }, name, 'API token')),
  ]
}

/** Without `scope`, the user chooses it. */
export function GrantDialog({ scope: fixed, onClose }: { scope: GrantScope | undefined; onClose: () => void }) {
  const roles = useQuery(accessQueries.roles()).data ?? []
  const [subject, setSubject] = useState<string | null>(null)
  const [roleName, setRoleName] = useState('vm-user')
  const [scope, setScope] = useState(fixed ?? null)
  const [expiresAt, setExpiresAt] = useState<string | null>(null)
  const role = roles.find(({ name }) => name === roleName)
  const save = useAction({
    title: 'Grant role',
    quiet: true,
    run: () => {
      const where = scope && Object.keys(scope).length === 0 ? { installation: true } : scope
      return api('POST', '/grants', {
        body: {
          roleId: roleName,
          ...(JSON.parse(subject ?? '{}') as Subject),
          ...where,
          ...(expiresAt && { expiresAt }),
        },
      })
    },
    refresh: [['grants']],
    onSuccess: onClose,
  })
  const reason = subject === null ? 'Choose a user, group or token' : scope === null ? 'Choose a scope' : null
  return (
    <FormDialog title="Grant role" action="Grant" reason={reason} submit={save} onClose={onClose}>
      <Field label="User, group or token">
        <Combobox items={useSubjects()} value={subject} onChange={setSubject} />
      </Field>
      <Field label="Role" hint={role?.config.description}>
        <Select
          options={roles.map(({ name }) => ({ value: name, label: name }))}
          value={roleName}
          onChange={setRoleName}
        />
      </Field>
      {fixed === undefined && <ScopeField value={scope} onChange={setScope} />}
      <ExpiryField hint="The access ends then, also in open consoles." value={expiresAt} onChange={setExpiresAt} />
    </FormDialog>
  )
}
