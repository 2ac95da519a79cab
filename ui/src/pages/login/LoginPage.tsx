import { useQuery, useQueryClient } from '@tanstack/react-query'
import { type FormEvent, useState } from 'react'
import type { Session } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { queries, storeToken } from '../../api/queries.ts'
import { FormError } from '../../components/FormError.tsx'
import { Redirect } from '../../components/Link.tsx'
import { usePage, useSearchParam } from '../../components/page.ts'
import { useAction } from '../../components/useAction.ts'
import { useStore } from '../../stores/create-store.ts'
import { FROM_SAML, rememberedNext, returnedQuery } from '../../stores/initial-query.ts'
import { lastUser, rememberUser } from '../../stores/last-user.ts'
import { sessionEndedStore } from '../../stores/panels.ts'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { Spinner } from '../../ui/Spinner.tsx'
import { paths, safeNext } from '../../util/paths.ts'
import { AuthFrame } from './AuthFrame.tsx'
import { EnrolPage } from './EnrolPage.tsx'
import { pendingReturn } from './pending-return.ts'
import { needsNewPassword, ReplacePassword } from './ReplacePassword.tsx'
import { offerIn, SecondFactorForm } from './SecondFactorForm.tsx'
import { SingleSignOn } from './SingleSignOn.tsx'

const pending = pendingReturn(returnedQuery)

/** Completes a login after the redirect from the single sign-on provider. Runs once, even if it fails. */
function useReturn(query: string | undefined, accept: (session: Session) => void) {
  return useQuery({
    queryKey: ['single-sign-on', query],
    queryFn: async () => {
      const session = await (query === FROM_SAML
        ? api('POST', '/session/saml')
        : api('POST', '/session/single-sign-on', { body: { query: query ?? '' } }))
      accept(session)
      return session.username
    },
    enabled: query !== undefined,
    retry: false,
    staleTime: Number.POSITIVE_INFINITY,
    refetchOnMount: false,
    refetchOnWindowFocus: false,
    refetchOnReconnect: false,
  })
}

/** Returns to the requested page after login. */
export function LoginPage() {
  usePage('Log in')
  const [next] = useSearchParam('next', '/')
  const [username, setUsername] = useState(lastUser)
  const [password, setPassword] = useState('')
  const client = useQueryClient()
  const setup = useQuery(queries.setup()).data
  const session = useQuery(queries.session())
  const ended = useStore(sessionEndedStore)
  const accept = (session: Session) => {
    pending.end()
    sessionEndedStore.set(false)
    client.setQueryData(queries.session().queryKey, storeToken(session))
  }
  const [query] = useState(pending.query)
  const returned = useReturn(query, accept)
  const loggedIn = (session: Session) => {
    rememberUser(session.username)
    setPassword('')
    accept(session)
  }
  const login = useAction({
    title: 'Log in',
    quiet: true,
    run: (more: { newPassword?: string }) => api('POST', '/session', { body: { username, password, ...more } }),
    onSuccess: loggedIn,
  })
  const [isEnrolling, setEnrolling] = useState(false)
  // The page stays until the user has saved the recovery codes, although the session is complete before that.
  if (session.data?.mustEnrol && !isEnrolling) setEnrolling(true)
  if (isEnrolling) return <EnrolPage host={setup?.hostName} onDone={() => setEnrolling(false)} />
  if (session.data) return <Redirect href={safeNext(query === undefined ? next : rememberedNext())} />
  if (setup?.required) return <Redirect href={paths.setup()} />
  if (session.isPending) return null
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
  if (returned.isFetching) {
    return (
      <AuthFrame title="Log in" text="Signed in with your identity provider." host={setup?.hostName}>
        <p role="status" className="flex items-center gap-2 text-ink-2">
          <Spinner /> Opening your session
        </p>
      </AuthFrame>
    )
  }
  return (
    <AuthFrame title="Log in" text="Manage your hosts and virtual machines." host={setup?.hostName}>
      <form onSubmit={submit} className="flex flex-col gap-4">
        {ended && !login.error && !returned.error && (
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
        <FormError error={login.error ?? returned.error} />
        <Button type="submit" variant="primary" size="lg" busy={login.isPending}>
          Log in
        </Button>
      </form>
      {setup?.singleSignOn && <SingleSignOn provider={setup.singleSignOn} path="/session/single-sign-on" next={next} />}
      {setup?.saml && <SingleSignOn provider={setup.saml} path="/session/saml" next={next} />}
    </AuthFrame>
  )
}
