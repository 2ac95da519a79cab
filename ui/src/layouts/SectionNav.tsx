import { useLocation } from '@tanstack/react-router'
import { useSession } from '../api/can.ts'
import { Link } from '../components/Link.tsx'
import { cx } from '../util/cx.ts'
import { offeredPages, SECTIONS } from './nav-items.ts'
import { useLastView } from './visits.ts'

/** On a phone, the link of the open page may be beyond the edge. */
const reveal = (link: HTMLAnchorElement | null) => {
  link?.scrollIntoView({ block: 'nearest', inline: 'center' })
}

/** Links to the pages of the open section. The page of a single resource has breadcrumbs instead. */
export function SectionNav() {
  const session = useSession()
  const lastView = useLastView()
  const pathname = useLocation({ select: location => location.pathname.replace(/\/$/, '') })
  const section = SECTIONS.find(({ pages }) => pages.some(({ href }) => href === pathname))
  const pages = section ? offeredPages(section, session) : []
  if (pages.length < 2) return null
  return (
    <nav aria-label="Section" className="flex shrink-0 gap-1 overflow-x-auto px-3 pt-3 [scrollbar-width:none]">
      {pages.map(({ href, label }) => {
        const current = href === pathname
        return (
          <Link
            key={href}
            href={lastView(href)}
            {...(current && { ref: reveal, 'aria-current': 'page' })}
            className={cx(
              'flex h-7 shrink-0 items-center rounded-sm px-2 outline-offset-[-2px] pointer-coarse:h-10',
              current ? 'bg-active font-medium text-ink' : 'text-ink-2 hover:bg-hover hover:text-ink',
            )}
          >
            {label}
          </Link>
        )
      })}
    </nav>
  )
}
