import {
  type AnyRoute,
  createRootRoute,
  createRoute,
  createRouter,
  lazyRouteComponent,
  Outlet,
  redirect,
} from '@tanstack/react-router'
import { ApiFailure } from './api/errors.ts'
import { queries, seesHosts } from './api/queries.ts'
import { queryClient } from './api/query-client.ts'
import { AppShell } from './layouts/AppShell.tsx'
import { UnsavedGuard } from './layouts/UnsavedGuard.tsx'
import { SiteGate } from './layouts/VisitedSite.tsx'
import { ErrorPage } from './pages/ErrorPage.tsx'
import { NotFoundPage } from './pages/NotFoundPage.tsx'
import { LossQuestions } from './plan/LossQuestions.tsx'
import { leaveIfElsewhere, siteHistory } from './site-history.ts'
import { ConfirmDialog } from './ui/ConfirmDialog.tsx'
import { SkeletonPage } from './ui/Skeleton.tsx'
import { Toaster } from './ui/Toaster.tsx'
import { paths } from './util/paths.ts'

const root = createRootRoute({
  component: () => (
    <>
      <Outlet />
      <UnsavedGuard />
      <ConfirmDialog />
      <LossQuestions />
      <Toaster />
    </>
  ),
  beforeLoad: ({ location }) => leaveIfElsewhere(location.href),
  notFoundComponent: NotFoundPage,
  errorComponent: ErrorPage,
})

type Opened = { location: { href: string }; matches: readonly { routeId: string }[] }

/** For pages that need a login; a new host is redirected to its setup. */
async function requireSession({ location, matches }: Opened): Promise<void> {
  for (const { routeId } of matches) loadCode(routeId)
  try {
    const { mustEnrol } = await queryClient.ensureQueryData(queries.session())
    if (mustEnrol) throw redirect({ href: paths.login(location.href) })
  } catch (error) {
    if (!(error instanceof ApiFailure) || error.code === 'network') throw error
    const { required } = await queryClient.fetchQuery(queries.setup())
    throw redirect({ href: required ? paths.setup() : paths.login(location.href) })
  }
}

/** Loads the code of a page while the session is checked. When that fails, the router tries again and shows the error. */
function loadCode(routeId: string): void {
  const routes: Partial<Record<string, AnyRoute>> = router.routesById
  const route = routes[routeId]
  if (route) router.loadRouteChunk(route)?.catch(() => {})
}

const shell = createRoute({
  getParentRoute: () => root,
  id: 'shell',
  component: () => (
    <SiteGate>
      <AppShell />
    </SiteGate>
  ),
  beforeLoad: requireSession,
})

const consoleWindow = createRoute({
  getParentRoute: () => root,
  path: '/vms/$id/console',
  component: lazyRouteComponent(() => import('./pages/vms/ConsoleWindow.tsx'), 'ConsoleWindow'),
  beforeLoad: requireSession,
})

/** A page inside the frame, loaded on demand. `loader` may request its data in the meantime. */
function page(path: string, component: ReturnType<typeof lazyRouteComponent>, loader?: () => void) {
  return createRoute({ getParentRoute: () => shell, path, component, ...(loader && { loader }) })
}

const help = lazyRouteComponent(() => import('./pages/help/HelpPage.tsx'), 'HelpPage')

const pages = [
  page(
    '/',
    lazyRouteComponent(() => import('./pages/dashboard/DashboardPage.tsx'), 'DashboardPage'),
    () => {
      // The dashboard is a map of the hosts.
      if (!seesHosts()) throw redirect({ href: paths.vms() })
    },
  ),
  page(
    '/projects',
    lazyRouteComponent(() => import('./pages/projects/ProjectsPage.tsx'), 'ProjectsPage'),
  ),
  page(
    '/projects/$id',
    lazyRouteComponent(() => import('./pages/projects/ProjectPage.tsx'), 'ProjectPage'),
  ),
  page(
    '/alerts',
    lazyRouteComponent(() => import('./pages/alerts/AlertsPage.tsx'), 'AlertsPage'),
  ),
  page(
    '/monitoring',
    lazyRouteComponent(() => import('./pages/monitoring/MonitoringPage.tsx'), 'MonitoringPage'),
  ),
  page(
    '/vms',
    lazyRouteComponent(() => import('./pages/vms/VmsPage.tsx'), 'VmsPage'),
    () => void queryClient.prefetchQuery(queries.vms()),
  ),
  page(
    '/vms/new',
    lazyRouteComponent(() => import('./pages/vms/create/VmCreatePage.tsx'), 'VmCreatePage'),
  ),
  page(
    '/vms/$id',
    lazyRouteComponent(() => import('./pages/vms/VmPage.tsx'), 'VmPage'),
  ),
  page(
    '/snapshots',
    lazyRouteComponent(() => import('./pages/vms/snapshots/AllSnapshotsPage.tsx'), 'AllSnapshotsPage'),
  ),
  page(
    '/recycle-bin',
    lazyRouteComponent(() => import('./pages/recycle-bin/RecycleBinPage.tsx'), 'RecycleBinPage'),
  ),
  page(
    '/backups',
    lazyRouteComponent(() => import('./pages/backups/BackupsPage.tsx'), 'BackupsPage'),
  ),
  page(
    '/images',
    lazyRouteComponent(() => import('./pages/images/ImagesPage.tsx'), 'ImagesPage'),
  ),
  page(
    '/volumes',
    lazyRouteComponent(() => import('./pages/volumes/VolumesPage.tsx'), 'VolumesPage'),
  ),
  page(
    '/pools',
    lazyRouteComponent(() => import('./pages/pools/PoolsPage.tsx'), 'PoolsPage'),
  ),
  page(
    '/pools/$id',
    lazyRouteComponent(() => import('./pages/pools/PoolPage.tsx'), 'PoolPage'),
  ),
  page(
    '/networks',
    lazyRouteComponent(() => import('./pages/networks/NetworksPage.tsx'), 'NetworksPage'),
  ),
  page(
    '/networks/$id',
    lazyRouteComponent(() => import('./pages/networks/NetworkPage.tsx'), 'NetworkPage'),
  ),
  page(
    '/networks/topology',
    lazyRouteComponent(() => import('./pages/networks/TopologyPage.tsx'), 'TopologyPage'),
  ),
  page(
    '/routers',
    lazyRouteComponent(() => import('./pages/routers/RoutersPage.tsx'), 'RoutersPage'),
  ),
  page(
    '/routers/$id',
    lazyRouteComponent(() => import('./pages/routers/RouterPage.tsx'), 'RouterPage'),
  ),
  page(
    '/security-groups',
    lazyRouteComponent(() => import('./pages/security-groups/SecurityGroupsPage.tsx'), 'SecurityGroupsPage'),
  ),
  page(
    '/security-groups/$id',
    lazyRouteComponent(() => import('./pages/security-groups/SecurityGroupPage.tsx'), 'SecurityGroupPage'),
  ),
  page(
    '/network-trace',
    lazyRouteComponent(() => import('./pages/security-groups/TracePage.tsx'), 'TracePage'),
  ),
  page(
    '/hosts',
    lazyRouteComponent(() => import('./pages/hosts/HostsPage.tsx'), 'HostsPage'),
  ),
  page(
    '/hosts/$id',
    lazyRouteComponent(() => import('./pages/hosts/HostPage.tsx'), 'HostPage'),
  ),
  page(
    '/schedules',
    lazyRouteComponent(() => import('./pages/schedules/SchedulesPage.tsx'), 'SchedulesPage'),
  ),
  page(
    '/resource-pools',
    lazyRouteComponent(() => import('./pages/resource-pools/ResourcePoolsPage.tsx'), 'ResourcePoolsPage'),
  ),
  page(
    '/vmware',
    lazyRouteComponent(() => import('./pages/vmware/VmwarePage.tsx'), 'VmwarePage'),
  ),
  page(
    '/vmware/rvtools',
    lazyRouteComponent(() => import('./pages/vmware/RvtoolsPage.tsx'), 'RvtoolsPage'),
  ),
  page(
    '/vmware/waves/$id',
    lazyRouteComponent(() => import('./pages/vmware/waves/WavePage.tsx'), 'WavePage'),
  ),
  page(
    '/vmware/$id',
    lazyRouteComponent(() => import('./pages/vmware/SourcePage.tsx'), 'SourcePage'),
  ),
  page(
    '/host-networks',
    lazyRouteComponent(() => import('./pages/host-networks/HostNetworksPage.tsx'), 'HostNetworksPage'),
  ),
  page(
    '/cluster',
    lazyRouteComponent(() => import('./pages/cluster/ClusterPage.tsx'), 'ClusterPage'),
  ),
  page(
    '/sites',
    lazyRouteComponent(() => import('./pages/sites/SitesPage.tsx'), 'SitesPage'),
  ),
  page(
    '/usage',
    lazyRouteComponent(() => import('./pages/usage/UsagePage.tsx'), 'UsagePage'),
  ),
  page(
    '/tasks',
    lazyRouteComponent(() => import('./pages/tasks/TasksPage.tsx'), 'TasksPage'),
  ),
  page(
    '/timeline',
    lazyRouteComponent(() => import('./pages/timeline/TimelinePage.tsx'), 'TimelinePage'),
  ),
  page(
    '/audit',
    lazyRouteComponent(() => import('./pages/audit/AuditPage.tsx'), 'AuditPage'),
  ),
  page(
    '/settings',
    lazyRouteComponent(() => import('./pages/settings/SettingsPage.tsx'), 'SettingsPage'),
  ),
  page(
    '/account',
    lazyRouteComponent(() => import('./pages/account/AccountPage.tsx'), 'AccountPage'),
  ),
  page(
    '/install',
    lazyRouteComponent(() => import('./pages/install/InstallPage.tsx'), 'InstallPage'),
  ),
  page('/help', help),
  page('/help/$name', help),
]

const login = createRoute({
  getParentRoute: () => root,
  path: '/login',
  component: lazyRouteComponent(() => import('./pages/login/LoginPage.tsx'), 'LoginPage'),
})

const setup = createRoute({
  getParentRoute: () => root,
  path: '/setup',
  component: lazyRouteComponent(() => import('./pages/login/SetupPage.tsx'), 'SetupPage'),
})

// Unknown URLs are shown inside the frame, with the navigation.
const notFound = createRoute({ getParentRoute: () => shell, path: '$', component: NotFoundPage })

export const router = createRouter({
  history: siteHistory,
  routeTree: root.addChildren([shell.addChildren([...pages, notFound]), consoleWindow, login, setup]),
  defaultPendingComponent: () => <SkeletonPage />,
  defaultPendingMs: 150,
  // A page is shown as soon as it is loaded, even if its placeholder was only visible for a moment.
  defaultPendingMinMs: 0,
  defaultErrorComponent: ErrorPage,
  defaultNotFoundComponent: NotFoundPage,
  scrollRestoration: false,
  // By default the router reads values as JSON, which turns a filter for "10.10" into "10.1".
  parseSearch: text => {
    const search = new URLSearchParams(text)
    return Object.fromEntries([...search.keys()].map(name => [name, search.getAll(name)]))
  },
  stringifySearch: (search: Record<string, string[]>) => {
    const pairs = Object.entries(search).flatMap(([name, values]) => values.map(value => [name, value]))
    return pairs.length === 0 ? '' : `?${new URLSearchParams(pairs)}`
  },
  // The page of another object starts afresh, so that no draft or dialog outlives its object.
  defaultRemountDeps: ({ params }) => params,
})
