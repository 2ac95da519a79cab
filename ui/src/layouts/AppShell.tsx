import { Dialog } from '@base-ui/react/dialog'
import { useQueryClient } from '@tanstack/react-query'
import { Outlet, useLocation } from '@tanstack/react-router'
import { useEffect, useLayoutEffect, useRef } from 'react'
import type { Task } from '../../../mgmt/api-types.ts'
import { ActionProvider } from '../actions/ActionProvider.tsx'
import { useDenied } from '../api/can.ts'
import { projectStore } from '../api/chosen-project.ts'
import { followEvents } from '../api/events.ts'
import { useFollowHostNames } from '../api/useShownNames.ts'
import { InventoryPane } from '../inventory/InventoryPane.tsx'
import { useStore } from '../stores/create-store.ts'
import { followedTaskStore, navStore } from '../stores/panels.ts'
import { showToast } from '../stores/toast.ts'
import { PageHeader } from '../ui/PageHeader.tsx'
import { ChangeBanner } from './ChangeBanner.tsx'
import { ClusterBanner } from './ClusterBanner.tsx'
import { CommandPalette } from './CommandPalette.tsx'
import { ConnectionBanner } from './ConnectionBanner.tsx'
import { LiveBanner } from './LiveBanner.tsx'
import { Nav } from './Nav.tsx'
import { SectionNav } from './SectionNav.tsx'
import { TaskDrawer } from './TaskDrawer.tsx'
import { TopBar } from './TopBar.tsx'
import { SiteBanner } from './VisitedSite.tsx'
import { VisitRecorder } from './visits.ts'

/** Shows failed tasks on every page. */
function reportFailure(task: Task): void {
  if (task.status === 'failed' && task.id !== followedTaskStore.get())
    showToast({ tone: 'bad', title: `${task.title}: failed`, message: task.error?.message })
}

const NoAccess = () => (
  <PageHeader
    title="No access yet"
    description="Ask an administrator to grant you a role in a project, then reload this page."
  />
)

function PhoneNav() {
  const open = useStore(navStore)
  return (
    <Dialog.Root open={open} onOpenChange={next => navStore.set(next)}>
      <Dialog.Portal>
        <Dialog.Backdrop className="fade fixed inset-0 z-40 bg-black/30 md:hidden" />
        <Dialog.Popup
          aria-label="Navigation"
          className="slide-left fixed inset-y-0 left-0 z-50 w-66 bg-shell shadow-modal outline-none md:hidden"
        >
          <Nav />
        </Dialog.Popup>
      </Dialog.Portal>
    </Dialog.Root>
  )
}

/** Moves the focus to the top of the new page, like a full page load. */
function useFocusOnNavigation() {
  const main = useRef<HTMLElement>(null)
  const pathname = useLocation({ select: location => location.pathname })
  const previous = useRef(pathname)
  // Before the effects of the page, which may scroll to a section.
  useLayoutEffect(() => {
    if (previous.current !== pathname) main.current?.scrollTo(0, 0)
  }, [pathname])
  useEffect(() => {
    // The tree keeps the focus, so that the arrow keys lead on to the next object.
    if (previous.current !== pathname && !document.activeElement?.closest('[data-tree-row]')) main.current?.focus()
    previous.current = pathname
  }, [pathname])
  return main
}

/** Frame of all pages after the login. */
export function AppShell() {
  const client = useQueryClient()
  const main = useFocusOnNavigation()
  useFollowHostNames()
  const hasGrants = useDenied('events:read') === null
  const isPersonal = useLocation({ select: ({ pathname }) => /^\/(account|settings|help)/.test(pathname) })
  // A form must not keep the choices of another project.
  const projectId = useStore(projectStore)?.id
  useEffect(() => (hasGrants ? followEvents(client, reportFailure) : undefined), [client, hasGrants])
  return (
    <ActionProvider>
      <div className="grid h-full md:grid-cols-[13.5rem_minmax(0,1fr)]">
        <a
          href="#main"
          className="fixed top-2 left-2 z-80 -translate-y-16 rounded-sm bg-solid px-3 py-1.5 text-on-solid focus:translate-y-0"
        >
          Skip to content
        </a>
        <aside className="hidden min-h-0 md:block">
          <Nav />
        </aside>
        <div className="flex min-h-0 min-w-0 flex-col overflow-hidden bg-panel md:my-2 md:mr-2 md:rounded-lg md:border">
          <TopBar />
          <SiteBanner />
          {hasGrants && <ConnectionBanner />}
          <LiveBanner />
          <ClusterBanner />
          <ChangeBanner />
          <div className="flex min-h-0 flex-1">
            <InventoryPane />
            <div className="flex min-h-0 min-w-0 flex-1 flex-col">
              <SectionNav />
              <main
                id="main"
                ref={main}
                tabIndex={-1}
                className="flex min-h-0 flex-1 flex-col overflow-y-auto outline-none"
              >
                {hasGrants || isPersonal ? <Outlet key={projectId} /> : <NoAccess />}
              </main>
            </div>
          </div>
          <TaskDrawer />
        </div>
        <PhoneNav />
        <VisitRecorder />
        <CommandPalette />
      </div>
    </ActionProvider>
  )
}
