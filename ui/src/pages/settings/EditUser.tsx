import type { User } from '../../../../mgmt/api-types.ts'
import { useSession } from '../../api/can.ts'
import { api, getTagged } from '../../api/client.ts'
import { users } from '../../api/user-queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { Switch } from '../../ui/Switch.tsx'
import { ROLES } from './roles.ts'

/** Changes name, role and access of a user. */
export function EditUser({ user, onClose }: { user: User; onClose: () => void }) {
  const isOwn = useSession()?.username === user.name
  const params = { name: user.name }
  const form = useForm({
    resource: user,
    read: () => getTagged('/users/{name}', { params }),
    toDraft: ({ fullName, role, disabled }) => ({ fullName, role, disabled }),
    save: (_, { changes, ifMatch }) => api('PATCH', '/users/{name}', { params, body: changes, ifMatch }),
    done: `${user.name} saved`,
    refresh: [users().queryKey],
    onSuccess: onClose,
  })
  return (
    <FormDialog onClose={onClose} title={`Edit ${user.name}`} action="Save" reason={form.unchanged} submit={form}>
      <Field label="Full name">
        <Input maxLength={128} {...form.text('fullName')} />
      </Field>
      {isOwn ? (
        <p className="text-ink-2">Only another administrator can change your role.</p>
      ) : (
        <>
          {user.source === 'local' ? (
            <RadioCards label="Role" cards={ROLES} {...form.field('role')} columns={1} />
          ) : (
            <p className="text-ink-2">The role and name come from the identity provider.</p>
          )}
          <Switch
            label="Can log in"
            hint="Changing the role or turning this off ends all of the user’s sessions immediately."
            checked={!form.draft.disabled}
            onChange={allowed => form.change({ disabled: !allowed })}
          />
        </>
      )}
    </FormDialog>
  )
}
