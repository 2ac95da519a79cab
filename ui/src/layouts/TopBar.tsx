import { useQuery } from '@tanstack/react-query'
import { useLocation } from '@tanstack/react-router'
import { CircleHelp, ListChecks, Menu as MenuIcon, Search } from 'lucide-react'
import { queries } from '../api/queries.ts'
import { isOpen } from '../api/task-state.ts'
import { ButtonLink, Link } from '../components/Link.tsx'
import { crumbStore } from '../components/page.ts'
import { TreeToggle } from '../inventory/InventoryPane.tsx'
import { useStore } from '../stores/create-store.ts'
import { navStore, paletteStore, taskDrawerStore } from '../stores/panels.ts'
import { Breadcrumbs } from '../ui/Breadcrumbs.tsx'
import { Button } from '../ui/Button.tsx'
import { IconButton } from '../ui/IconButton.tsx'
import { Spinner } from '../ui/Spinner.tsx'
import { paths } from '../util/paths.ts'
import { Brand } from './Brand.tsx'
import { helpFor } from './help-topics.ts'
import { ProjectSwitcher } from './ProjectSwitcher.tsx'
import { SiteSwitcher } from './SiteSwitcher.tsx'
import { UserMenu } from './UserMenu.tsx'
import { useLastView } from './visits.ts'

/** The palette's shortcut on this platform. */
const SHORTCUT = /Mac|iPhone|iPad/.test(navigator.userAgent) ? '⌘K' : 'Ctrl K'

function TasksButton() {
  const open = useStore(taskDrawerStore)
  const running = useQuery(queries.tasks()).data?.filter(isOpen).length ?? 0
  return (
    <Button
      variant="ghost"
      icon={running > 0 ? <Spinner className="text-info" /> : <ListChecks />}
      aria-expanded={open}
      aria-label={running > 0 ? `Tasks, ${running} running` : 'Tasks'}
      onClick={() => taskDrawerStore.set(!open)}
    >
      <span className="num max-sm:hidden">{running > 0 ? `${running} running` : 'Tasks'}</span>
    </Button>
  )
}

/** Phones have no space for it, and find Help in the account menu. */
function HelpLink() {
  const href = useLocation({ select: ({ pathname }) => helpFor(pathname) })
  return (
    <span className="max-sm:hidden">
      <ButtonLink href={href} variant="ghost" icon={<CircleHelp />}>
        Help
      </ButtonLink>
    </span>
  )
}

export function TopBar() {
  const crumbs = useStore(crumbStore)
  const lastView = useLastView()
  return (
    <header className="flex h-11 shrink-0 items-center gap-2 border-b pr-3 pl-5 max-md:pl-2">
      <span className="md:hidden">
        <IconButton label="Open navigation" icon={<MenuIcon />} onClick={() => navStore.set(true)} />
      </span>
      <TreeToggle />
      <div className="min-w-0 flex-1">
        {crumbs.length > 1 ? (
          <Breadcrumbs
            items={crumbs.map(crumb => ({
              key: crumb.href ?? crumb.label,
              node: crumb.href ? (
                <Link href={lastView(crumb.href)} className="rounded-xs hover:text-ink">
                  {crumb.label}
                </Link>
              ) : (
                crumb.label
              ),
            }))}
          />
        ) : (
          // Top-level pages have a heading of their own.
          <nav aria-label="Home" className="md:hidden">
            <Link href={paths.dashboard()} aria-label="LimiQuantix, dashboard">
              <Brand />
            </Link>
          </nav>
        )}
      </div>
      <SiteSwitcher />
      <ProjectSwitcher />
      <button
        type="button"
        onClick={() => paletteStore.set(true)}
        className="flex h-7.5 w-56 items-center gap-2 rounded-sm border bg-sunken px-2.5 text-ink-3 hover:border-line-strong max-lg:hidden"
      >
        <Search aria-hidden className="size-3.5" />
        <span className="flex-1 text-left">Search or jump to…</span>
        <kbd className="font-sans text-2xs">{SHORTCUT}</kbd>
      </button>
      <span className="lg:hidden">
        <IconButton label="Search" icon={<Search />} onClick={() => paletteStore.set(true)} />
      </span>
      <TasksButton />
      <HelpLink />
      <UserMenu />
    </header>
  )
}
