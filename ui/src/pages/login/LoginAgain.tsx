import { Dialog } from '@base-ui/react/dialog'
import { useQuery, useQueryClient } from '@tanstack/react-query'
import { useEffect, useState } from 'react'
import { useSession } from '../../api/can.ts'
import { queries, storeToken } from '../../api/queries.ts'
import { read } from '../../api/query.ts'
import { sessionEndedStore } from '../../stores/panels.ts'
import { unsavedStore } from '../../stores/unsaved.ts'
import { buttonClass } from '../../ui/Button.tsx'
import { paths } from '../../util/paths.ts'
import { PasswordLogin } from './PasswordLogin.tsx'

/** How soon a login in another window is noticed. */
const POLL_MS = 3000

/** Covers a page with unsaved input until its user has logged in again. Another user gets the page without the input. */
export function LoginAgain() {
  const client = useQueryClient()
  const [user] = useState(useSession()?.username ?? '')
  const setup = useQuery(queries.setup()).data
  const provider = setup?.singleSignOn ?? setup?.saml
  const { data: session, refetch } = useQuery({
    ...read(['new-session'], '/session'),
    gcTime: 0,
    refetchInterval: POLL_MS,
  })
  useEffect(() => {
    if (session === undefined) return
    if (session.username !== user || session.mustEnrol) {
      // Without their questions, the entries keep the page covered, but do not hold up the reload.
      unsavedStore.set(all => all.map(() => ({ question: null })))
      return window.location.reload()
    }
    storeToken(session)
    sessionEndedStore.set(false)
    void client.invalidateQueries()
  }, [client, session, user])
  return (
    <Dialog.Root open>
      <Dialog.Portal>
        <Dialog.Popup aria-label="Log in" className="fixed inset-0 z-50 bg-shell outline-none">
          <PasswordLogin user={user} onSuccess={() => void refetch()}>
            {provider && (
              <a
                href={paths.login()}
                target="_blank"
                rel="noopener"
                className={`${buttonClass('default', 'lg')} mt-4 w-full`}
              >
                Use {provider} in a new tab
              </a>
            )}
            <p className="mt-4 text-xs text-ink-3">Your unsaved input is kept if you log in as {user}.</p>
          </PasswordLogin>
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  )
}
