import { useState } from 'react'
import type { ApiToken, Role } from '../../../../mgmt/api-types.ts'
import { ADMINISTRATOR } from '../../../../mgmt/src/auth/user.rules.ts'
import { useSession } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { LOSE_SECRET, useUnsaved } from '../../stores/unsaved.ts'
import { Button } from '../../ui/Button.tsx'
import { CopyText } from '../../ui/CopyText.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { Select } from '../../ui/Select.tsx'
import { ROLES } from './roles.ts'

const LIFETIMES = [
  { value: '30', label: '30 days' },
  { value: '90', label: '90 days' },
  { value: '365', label: 'One year' },
  { value: 'never', label: 'Does not expire' },
] as const
type Lifetime = (typeof LIFETIMES)[number]['value']

type Created = { token: ApiToken; secret: string }

function Secret({ created, onClose }: { created: Created; onClose: () => void }) {
  useUnsaved(true, LOSE_SECRET)
  return (
    <Modal
      open
      locked
      onClose={onClose}
      title={`Token “${created.token.name}”`}
      footer={
        <Button variant="primary" onClick={onClose}>
          I have copied it
        </Button>
      }
    >
      <div className="flex flex-col gap-3">
        <Notice tone="warn" title="This is the only time the secret is shown">
          Store it in your password manager. If you lose it, revoke the token and create another one.
        </Notice>
        <div className="rounded-sm border bg-sunken px-3 py-2">
          <CopyText text={created.secret} label="secret" wrap evident />
        </div>
        <p className="text-xs text-ink-3">
          Use it as <code className="font-mono">Authorization: Bearer …</code>
        </p>
      </div>
    </Modal>
  )
}

/** A personal token has the permissions of the user, and always expires. */
type Props = { isPersonal: boolean; onClose: () => void }

function Form({ isPersonal, onClose, onCreated }: Props & { onCreated: (created: Created) => void }) {
  const [name, setName] = useState('')
  const [role, setRole] = useState<Role>('none')
  const [lifetime, setLifetime] = useState<Lifetime>('90')
  const [password, setPassword] = useState('')
  const { username = ADMINISTRATOR, needsPasswordForTokens = false } = useSession() ?? {}
  const [owner, setOwner] = useState(username)
  const create = useAction({
    title: 'Create API token',
    quiet: true,
    run: () => {
      const common = { name: name.trim(), ...(password !== '' && { password }) }
      if (isPersonal) return api('POST', '/account/tokens', { body: { ...common, expiresInDays: Number(lifetime) } })
      const expiresInDays = lifetime === 'never' ? null : Number(lifetime)
      return api('POST', '/tokens', {
        body: { ...common, role, expiresInDays, ...(owner !== username && { owner }) },
      })
    },
    refresh: [['tokens']],
    onSuccess: onCreated,
  })
  // The rule may have been turned on since this page was loaded.
  const passwordError = fieldErrors(create.error).password
  return (
    <FormDialog
      onClose={onClose}
      title="Create API token"
      description="For scripts and tools that use the API."
      action="Create"
      reason={name.trim() ? null : 'Enter a name first.'}
      submit={create}
      requests={isPersonal || password !== '' ? null : undefined}
    >
      <Field label="Name" hint="What uses it, for example “backup script”.">
        <Input maxLength={63} value={name} onChange={event => setName(event.target.value)} />
      </Field>
      {!isPersonal && <RadioCards label="Role" cards={ROLES} value={role} onChange={setRole} columns={1} />}
      {!isPersonal && username !== ADMINISTRATOR && (
        <Field label="Owner" hint="The token loses access when its owner does.">
          <Select
            options={[username, ADMINISTRATOR].map(value => ({ value, label: value }))}
            value={owner}
            onChange={setOwner}
          />
        </Field>
      )}
      <Field label="Valid for">
        <Select
          options={LIFETIMES.filter(({ value }) => !isPersonal || value !== 'never')}
          value={lifetime}
          onChange={setLifetime}
        />
      </Field>
      {(needsPasswordForTokens || passwordError !== undefined || password !== '') && (
        <Field label="Your password" error={passwordError}>
          <Input
            type="password"
            autoComplete="current-password"
            required
            value={password}
            onChange={event => setPassword(event.target.value)}
          />
        </Field>
      )}
    </FormDialog>
  )
}

/** Creates an API token and shows its secret once. */
export function CreateToken({ isPersonal = false, onClose }: { isPersonal?: boolean; onClose: () => void }) {
  const [created, setCreated] = useState<Created | null>(null)
  return created ? (
    <Secret created={created} onClose={onClose} />
  ) : (
    <Form isPersonal={isPersonal} onClose={onClose} onCreated={setCreated} />
  )
}
