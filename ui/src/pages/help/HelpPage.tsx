import { useLocation, useParams } from '@tanstack/react-router'
import { type MouseEvent, useEffect, useRef } from 'react'
import { ButtonLink, Link, Redirect, useNavigateTo } from '../../components/Link.tsx'
import { usePage } from '../../components/page.ts'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { cx } from '../../util/cx.ts'
import { paths } from '../../util/paths.ts'
import { helpChapters, helpPages, type HelpPage as Page } from './help-pages.ts'
import { Notices } from './Notices.tsx'

/** A help page. Links within the documentation open in the UI, and the section in the URL is scrolled to. */
function Article({ page }: { page: Page }) {
  const go = useNavigateTo()
  const { hash } = useLocation()
  const body = useRef<HTMLElement>(null)
  useEffect(() => {
    const target = hash === '' ? undefined : body.current?.querySelector(`#${CSS.escape(hash)}`)
    if (target) target.scrollIntoView()
    else body.current?.parentElement?.scrollIntoView()
  }, [hash])
  const follow = (event: MouseEvent<HTMLElement>) => {
    const href = (event.target as HTMLElement).closest('a')?.getAttribute('href')
    if (href?.startsWith('/help/') !== true || event.metaKey || event.ctrlKey || event.shiftKey) return
    event.preventDefault()
    go(href)
  }
  return (
    // These are normal links; the handler only avoids a full page load.
    // biome-ignore lint/a11y/useKeyWithClickEvents: pressing Enter on a link causes a click
    <article
      ref={body}
      aria-labelledby="help-title"
      onClick={follow}
      className="doc max-w-[76ch] px-5 pb-10"
      // biome-ignore lint/security/noDangerouslySetInnerHtml: rendered from our own files when the interface was built
      dangerouslySetInnerHTML={{ __html: page.html }}
    />
  )
}

function Contents({ current }: { current: string }) {
  return (
    <nav
      aria-label="Help"
      className="shrink-0 space-y-3 px-3 py-3 max-md:order-last max-md:border-t md:w-60 md:overflow-y-auto md:border-r"
    >
      {helpChapters.map(({ title: chapter, pages }) => (
        <div key={chapter}>
          <p className="px-2 pb-1 font-semibold text-ink">{chapter}</p>
          <ul aria-label={chapter} className="flex flex-wrap gap-px md:flex-col">
            {pages.map(({ name, title }) => (
              <li key={name}>
                <Link
                  href={paths.help(name)}
                  aria-current={name === current ? 'page' : undefined}
                  className={cx(
                    'flex min-h-7.5 items-center rounded-sm px-2 pointer-coarse:min-h-10',
                    name === current ? 'bg-active font-medium text-ink' : 'text-ink-2 hover:bg-hover hover:text-ink',
                  )}
                >
                  {title}
                </Link>
              </li>
            ))}
          </ul>
        </div>
      ))}
    </nav>
  )
}

function Reader({ page }: { page: Page }) {
  usePage(page.title, [{ label: 'Help', href: paths.help() }])
  return (
    <div className="flex min-h-0 flex-1 flex-col overflow-y-auto md:flex-row md:overflow-hidden">
      <Contents current={page.name} />
      <div className="min-w-0 flex-1 md:overflow-y-auto">
        <div>
          <PageHeader title={<span id="help-title">{page.title}</span>} />
          <Article key={page.name} page={page} />
          {page.name === 'licences' && <Notices />}
        </div>
      </div>
    </div>
  )
}

function NoSuchPage() {
  usePage('Help')
  return (
    <>
      <PageHeader title="Help" />
      <EmptyState title="Page not found" actions={<ButtonLink href={paths.help()}>All help pages</ButtonLink>}>
        It may belong to another version.
      </EmptyState>
    </>
  )
}

/** Documentation for operators. */
export function HelpPage() {
  const { name } = useParams({ strict: false }) as { name?: string }
  const first = helpPages[0]
  if (name === undefined && first !== undefined) return <Redirect href={paths.help(first.name)} />
  const page = helpPages.find(each => each.name === name)
  return page === undefined ? <NoSuchPage /> : <Reader page={page} />
}
