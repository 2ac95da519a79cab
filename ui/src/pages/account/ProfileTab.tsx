import { useQueryClient } from '@tanstack/react-query'
import { useState } from 'react'
import { useSession } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { queries, storeToken } from '../../api/queries.ts'
import { Ago } from '../../components/Ago.tsx'
import { FormError } from '../../components/FormError.tsx'
import { useAction } from '../../components/useAction.ts'
import { Form } from '../../forms/Form.tsx'
import { useStore } from '../../stores/create-store.ts'
import { setTheme, type Theme, themeStore } from '../../stores/theme.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { PropertiesTable } from '../../ui/PropertiesTable.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { NewPassword } from '../login/NewPassword.tsx'
import { MIN_LENGTH } from '../login/password-rules.ts'
import { TwoFactorCard } from './TwoFactorCard.tsx'

function ChangePassword() {
  const client = useQueryClient()
  const [currentPassword, setCurrent] = useState('')
  const [newPassword, setNew] = useState('')
  const [repeated, setRepeated] = useState('')
  const [revokeTokens, setRevokeTokens] = useState(false)
  const ready = currentPassword !== '' && newPassword.length >= MIN_LENGTH && newPassword === repeated
  const change = useAction({
    title: 'Change the password',
    quiet: true,
    done: 'Password changed; all other sessions were logged out',
    run: () =>
      api('POST', '/account/actions/change-password', { body: { currentPassword, newPassword, revokeTokens } }),
    refresh: [['tokens']],
    onSuccess: session => {
      client.setQueryData(queries.session().queryKey, storeToken(session))
      setCurrent('')
      setNew('')
      setRepeated('')
    },
  })
  const submit = () => {
    if (ready) change.mutate()
  }
  return (
    <Form submit={change} onSubmit={submit} className="flex max-w-100 flex-col gap-4 py-1">
      <Field label="Current password">
        <Input
          type="password"
          autoComplete="current-password"
          required
          value={currentPassword}
          onChange={event => setCurrent(event.target.value)}
        />
      </Field>
      <NewPassword
        label="New password"
        password={newPassword}
        repeated={repeated}
        onPassword={setNew}
        onRepeated={setRepeated}
      />
      <Checkbox
        label="Revoke my personal API tokens"
        hint="Choose this if your account may have been used by someone else."
        checked={revokeTokens}
        onChange={setRevokeTokens}
      />
      <FormError error={change.error} />
      <div>
        <Button
          type="submit"
          variant="primary"
          busy={change.isPending}
          disabledReason={ready ? null : 'Enter the current password, and the new one twice.'}
        >
          Change the password
        </Button>
      </div>
    </Form>
  )
}

const THEMES: readonly { value: Theme; label: string; description: string }[] = [
  { value: 'system', label: 'System', description: "Follows this computer's setting." },
  { value: 'light', label: 'Light', description: 'Always light.' },
  { value: 'dark', label: 'Dark', description: 'Always dark.' },
]

/** Password and display settings of the user. */
export function ProfileTab() {
  const session = useSession()
  const theme = useStore(themeStore)
  return (
    <div className="flex max-w-180 flex-col gap-4 px-5 py-4">
      {session && (
        <Card title="Profile">
          <PropertiesTable
            items={[
              { label: 'User', value: session.username },
              { label: 'Role', value: session.role },
              { label: 'Logged in until', value: <Ago at={session.expiresAt} /> },
            ]}
          />
        </Card>
      )}
      {session?.hasPassword && (
        <Card title="Password">
          <ChangePassword />
        </Card>
      )}
      <TwoFactorCard />
      <Card title="Appearance">
        <div className="py-1">
          <RadioCards label="Theme of this browser" cards={THEMES} value={theme} onChange={setTheme} columns={3} />
        </div>
      </Card>
    </div>
  )
}
