import { lazy, Suspense, useEffect } from 'react'
import { viewOf } from '../components/page.ts'
import { siteHistory } from '../site-history.ts'
import { useStore } from '../stores/create-store.ts'
import { sessionEndedStore } from '../stores/panels.ts'
import { mayLeave, unsavedStore } from '../stores/unsaved.ts'

const LoginAgain = lazy(async () => ({ default: (await import('../pages/login/LoginAgain.tsx')).LoginAgain }))

/** Protects unsaved input from links, tabs, Back, a reload, and the end of the session. Mounted once. */
export function UnsavedGuard() {
  const hasUnsaved = useStore(unsavedStore).length > 0
  const hasEnded = useStore(sessionEndedStore)
  useEffect(() => {
    if (!hasUnsaved) return
    return siteHistory.block({
      blockerFn: async ({ currentLocation, nextLocation }) =>
        viewOf(currentLocation) !== viewOf(nextLocation) &&
        !(await mayLeave({ onlyTab: currentLocation.pathname === nextLocation.pathname })),
      enableBeforeUnload: () => unsavedStore.get().some(({ question }) => question),
    })
  }, [hasUnsaved])
  return <Suspense>{hasUnsaved && hasEnded && <LoginAgain />}</Suspense>
}
