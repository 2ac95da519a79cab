import { useQuery } from '@tanstack/react-query'
import { Globe } from 'lucide-react'
import type { ReactNode } from 'react'
import { useSession } from '../api/can.ts'
import { isVisited, siteQueries, whyClosed } from '../api/site-queries.ts'
import { buttonClass } from '../ui/Button.tsx'
import { ErrorState } from '../ui/ErrorState.tsx'
import { cx } from '../util/cx.ts'
import { paths } from '../util/paths.ts'
import { visitedSite } from '../util/visited-site.ts'

function useVisit() {
  const { data, error } = useQuery({ ...siteQueries.ofHome(), enabled: visitedSite !== undefined })
  if (visitedSite === undefined) return {}
  if (data === undefined) return { obstacle: error?.message }
  const site = data.find(isVisited)
  return {
    site,
    obstacle: site ? whyClosed(site) : 'There is no site of this name. It may have been renamed or removed.',
  }
}

/** Replaces the whole frame with the reason why the visited site cannot be shown. */
export function SiteGate({ children }: { children: ReactNode }) {
  const { obstacle } = useVisit()
  if (!obstacle) return children
  const back = (
    <a href={paths.sites()} className={buttonClass()}>
      All sites
    </a>
  )
  return <ErrorState heading="h1" title={`${visitedSite} cannot be opened`} message={obstacle} actions={back} />
}

/** All sites look alike, so every page says where its actions take effect. */
export function SiteBanner() {
  const { site } = useVisit()
  const role = useSession()?.role
  if (site === undefined) return null
  const { problem } = site.state
  return (
    <p
      className={cx(
        'flex items-center gap-2 px-5 py-1.5',
        problem ? 'bg-warn-soft text-warn' : 'bg-info-soft text-info',
      )}
    >
      <Globe aria-hidden className="size-3.5 shrink-0" />
      <span className="flex-1">
        {problem
          ? `The site ${site.name} is not responding. ${problem}`
          : `You are working at the site ${site.name}, as ${role}.`}
      </span>
      <a href={paths.sites()} className="shrink-0 underline">
        All sites
      </a>
    </p>
  )
}
