import { useState } from 'react'
import type { User } from '../../../../mgmt/api-types.ts'
import { useSession } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { users } from '../../api/user-queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { Switch } from '../../ui/Switch.tsx'
import { ROLES } from './roles.ts'

/** Changes name, role and access of a user. Only what was changed is sent, so that changes of others stay. */
export function EditUser({ user, onClose }: { user: User; onClose: () => void }) {
  const [fullName, setFullName] = useState(user.fullName)
  const [role, setRole] = useState(user.role)
  const [disabled, setDisabled] = useState(user.disabled)
  const isOwn = useSession()?.username === user.name
  const change = {
    ...(fullName !== user.fullName && { fullName }),
    ...(role !== user.role && { role }),
    ...(disabled !== user.disabled && { disabled }),
  }
  const save = useAction({
    title: `Change ${user.name}`,
    quiet: true,
    run: () => api('PATCH', '/users/{name}', { params: { name: user.name }, body: change, ifMatch: '*' }),
    done: `${user.name} saved`,
    refresh: [users().queryKey],
    onSuccess: onClose,
  })
  const reason = Object.keys(change).length === 0 ? 'No changes to save' : null
  return (
    <FormDialog onClose={onClose} title={`Edit ${user.name}`} action="Save" reason={reason} submit={save}>
      <Field label="Full name">
        <Input maxLength={128} value={fullName} onChange={event => setFullName(event.target.value)} />
      </Field>
      {isOwn ? (
        <p className="text-ink-2">Only another administrator can change your role.</p>
      ) : (
        <>
          {user.source === 'local' ? (
            <RadioCards label="Role" cards={ROLES} value={role} onChange={setRole} columns={1} />
          ) : (
            <p className="text-ink-2">The role and name come from the identity provider.</p>
          )}
          <Switch
            label="Can log in"
            hint="Changing the role or turning this off ends all of the user’s sessions immediately."
            checked={!disabled}
            onChange={allowed => setDisabled(!allowed)}
          />
        </>
      )}
    </FormDialog>
  )
}
