import { useQuery } from '@tanstack/react-query'
import { type FormEvent, type ReactNode, useState } from 'react'
import type { Session } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { FormError } from '../../components/FormError.tsx'
import { useAction } from '../../components/useAction.ts'
import { useStore } from '../../stores/create-store.ts'
import { rememberUser } from '../../stores/last-user.ts'
import { sessionEndedStore } from '../../stores/panels.ts'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { AuthFrame } from './AuthFrame.tsx'
import { needsNewPassword, ReplacePassword } from './ReplacePassword.tsx'
import { offerIn, SecondFactorForm } from './SecondFactorForm.tsx'

type Props = {
  user: string
  /** Why another way to log in has failed. */
  error?: unknown
  onSuccess: (session: Session) => void
  /** The other ways to log in. */
  children: ReactNode
}

/** The login with a password, and the steps that may follow it: a second factor, or a new password. */
export function PasswordLogin({ user, error, onSuccess, children }: Props) {
  const [username, setUsername] = useState(user)
  const [password, setPassword] = useState('')
  const setup = useQuery(queries.setup()).data
  const ended = useStore(sessionEndedStore)
  const loggedIn = (session: Session) => {
    rememberUser(session.username)
    setPassword('')
    onSuccess(session)
  }
  const login = useAction({
    title: 'Log in',
    quiet: true,
    run: (more: { newPassword?: string }) => api('POST', '/session', { body: { username, password, ...more } }),
    onSuccess: loggedIn,
  })
  const submit = (event: FormEvent) => {
    event.preventDefault()
    login.mutate({})
  }
  const offer = offerIn(login.error)
  if (offer) {
    return (
      <AuthFrame title="Two-factor authentication" text={`Confirm that you are ${username}.`} host={setup?.hostName}>
        <SecondFactorForm
          offer={offer}
          credentials={{ username, password, ...login.variables }}
          onSuccess={loggedIn}
          onBack={login.reset}
        />
      </AuthFrame>
    )
  }
  if (needsNewPassword(login.error) || login.variables?.newPassword !== undefined) {
    return (
      <AuthFrame title="Choose a password" text="An administrator has set your current one." host={setup?.hostName}>
        <ReplacePassword
          error={login.error}
          busy={login.isPending}
          onSubmit={newPassword => login.mutate({ newPassword })}
          onBack={login.reset}
        />
      </AuthFrame>
    )
  }
  return (
    <AuthFrame title="Log in" text="Manage your hosts and virtual machines." host={setup?.hostName}>
      <form onSubmit={submit} className="flex flex-col gap-4">
        {ended && !login.error && !error && (
          <Notice tone="info" title="Your session has ended">
            Log in again to continue.
          </Notice>
        )}
        <Field label="User">
          <Input
            name="username"
            autoComplete="username"
            autoCapitalize="none"
            required
            value={username}
            onChange={event => setUsername(event.target.value)}
          />
        </Field>
        <Field label="Password">
          <Input
            name="password"
            type="password"
            autoComplete="current-password"
            required
            autoFocus
            value={password}
            onChange={event => setPassword(event.target.value)}
          />
        </Field>
        <FormError error={login.error ?? error} />
        <Button type="submit" variant="primary" size="lg" busy={login.isPending}>
          Log in
        </Button>
      </form>
      {children}
    </AuthFrame>
  )
}
