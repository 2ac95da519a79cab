import { unsavedStore } from './stores/unsaved.ts'
import './styles/index.css'
import { Tooltip } from '@base-ui/react/tooltip'
import { QueryClientProvider } from '@tanstack/react-query'
import { RouterProvider } from '@tanstack/react-router'
import { StrictMode } from 'react'
import { createRoot } from 'react-dom/client'
import { setUnauthenticatedHandler } from './api/client.ts'
import { queries } from './api/queries.ts'
import { queryClient } from './api/query-client.ts'
import { router } from './routes.tsx'
// Reads the URL before the router changes it.
import './stores/initial-query.ts'
import { sessionEndedStore } from './stores/panels.ts'
import { initTheme } from './stores/theme.ts'
import { paths } from './util/paths.ts'

initTheme()

// An expired session leads to the login page, and from there back.
setUnauthenticatedHandler(() => {
  const { pathname, href } = router.state.location
  if (
    pathname === paths.login() ||
    pathname === paths.setup() ||
    !router.state.matches.some(match => match.id.includes('shell'))
  )
    return
  // A first visit has had no session that could have ended.
  if (queryClient.getQueryData(queries.session().queryKey)) sessionEndedStore.set(true)
  // `UnsavedGuard` then shows the login above the page.
  if (unsavedStore.get().length > 0) return
  queryClient.clear()
  router.history.push(paths.login(href))
})

const element = document.getElementById('root')
if (!element) throw new Error('index.html has no #root')
createRoot(element).render(
  <StrictMode>
    <QueryClientProvider client={queryClient}>
      <Tooltip.Provider>
        <RouterProvider router={router} />
      </Tooltip.Provider>
    </QueryClientProvider>
  </StrictMode>,
)
