import { useQuery, useQueryClient } from '@tanstack/react-query'
import { useEffect, useState } from 'react'
import type { Session } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { queries, storeToken } from '../../api/queries.ts'
import { Redirect } from '../../components/Link.tsx'
import { usePage, useSearchParam } from '../../components/page.ts'
import { FROM_SAML, rememberedNext, returnedQuery } from '../../stores/initial-query.ts'
import { lastUser } from '../../stores/last-user.ts'
import { sessionEndedStore } from '../../stores/panels.ts'
import { Spinner } from '../../ui/Spinner.tsx'
import { paths, safeNext } from '../../util/paths.ts'
import { AuthFrame } from './AuthFrame.tsx'
import { EnrolPage } from './EnrolPage.tsx'
import { PasswordLogin } from './PasswordLogin.tsx'
import { pendingReturn } from './pending-return.ts'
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
  const client = useQueryClient()
  const setup = useQuery(queries.setup()).data
  const session = useQuery(queries.session())
  useEffect(() => {
    if (session.data) sessionEndedStore.set(false)
  }, [session.data])
  const accept = (session: Session) => {
    pending.end()
    client.setQueryData(queries.session().queryKey, storeToken(session))
  }
  const [query] = useState(pending.query)
  const returned = useReturn(query, accept)
  const [isEnrolling, setEnrolling] = useState(false)
  // The page stays until the user has saved the recovery codes, although the session is complete before that.
  if (session.data?.mustEnrol && !isEnrolling) setEnrolling(true)
  if (isEnrolling) return <EnrolPage host={setup?.hostName} onDone={() => setEnrolling(false)} />
  if (session.data) return <Redirect href={safeNext(query === undefined ? next : rememberedNext())} />
  if (setup?.required) return <Redirect href={paths.setup()} />
  if (session.isPending) return null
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
    <PasswordLogin user={lastUser()} error={returned.error} onSuccess={accept}>
      {setup?.singleSignOn && <SingleSignOn provider={setup.singleSignOn} path="/session/single-sign-on" next={next} />}
      {setup?.saml && <SingleSignOn provider={setup.saml} path="/session/saml" next={next} />}
    </PasswordLogin>
  )
}
