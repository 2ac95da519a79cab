import { useQuery } from '@tanstack/react-query'
import { useLocation } from '@tanstack/react-router'
import { useMayEverywhere } from '../api/can.ts'
import { isVisited, siteQueries, whyClosed } from '../api/site-queries.ts'
import { Select } from '../ui/Select.tsx'
import { byName } from '../util/sort.ts'
import { atSite, hrefElsewhere } from '../util/visited-site.ts'

/** Opens the same section at another site. Without one that can be opened, nothing is shown. */
export function SiteSwitcher() {
  const all = useQuery({ ...siteQueries.ofHome(), enabled: useMayEverywhere('hosts:read') }).data ?? []
  const section = useLocation({ select: ({ pathname }) => `/${pathname.split('/')[1]}` })
  const sites = all.filter(site => isVisited(site) || whyClosed(site) === null).sort(byName)
  if (sites.length === 0) return null
  const options = sites.map(({ name, state }) => ({
    value: name,
    label: state.status === 'unreachable' ? `${name} (not responding)` : name,
  }))
  const open = (site: string | undefined) =>
    window.location.assign(atSite(site, hrefElsewhere(site, section) ? '/' : section))
  return (
    // Phones have no space for it, and switch on the page Sites.
    <span className="max-sm:hidden">
      <Select
        aria-label="Current site"
        className="w-40"
        options={[{ value: '', label: 'Home site' }, ...options]}
        value={sites.find(isVisited)?.name ?? ''}
        onChange={name => open(name || undefined)}
      />
    </span>
  )
}
