import { type FormEvent, useId, useState } from 'react'
import { useSession } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import type { User } from '../../api/types.ts'
import { users } from '../../api/user-queries.ts'
import { FormError } from '../../components/FormError.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { Switch } from '../../ui/Switch.tsx'
import { ROLES } from './roles.ts'

/** Changes name, role and access of a user. Only what was changed is sent, so that changes of others stay. */
export function EditUser({ user, onClose }: { user: User; onClose: () => void }) {
  const [fullName, setFullName] = useState(user.fullName)
  const [role, setRole] = useState(user.role)
  const [disabled, setDisabled] = useState(user.disabled)
  const isOwn = useSession()?.username === user.name
  const formId = useId()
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
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) save.mutate()
  }
  return (
    <Modal
      open
      onClose={onClose}
      title={`Edit ${user.name}`}
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" form={formId} variant="primary" busy={save.isPending} disabledReason={reason}>
            Save
          </Button>
        </>
      }
    >
      <form id={formId} onSubmit={submit} className="flex flex-col gap-4">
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
        <FormError error={save.error} />
      </form>
    </Modal>
  )
}
