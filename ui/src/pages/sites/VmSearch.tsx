import { useQueries, useQuery } from '@tanstack/react-query'
import type { Site, SiteVms } from '../../../../mgmt/api-types.ts'
import { findVms } from '../../../../mgmt/src/sites/search.rules.ts'
import { queries } from '../../api/queries.ts'
import { siteQueries } from '../../api/site-queries.ts'
import { Card } from '../../ui/Card.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { paths } from '../../util/paths.ts'
import { atSite } from '../../util/visited-site.ts'

const HEAD = ['VM', 'Site', 'Status', 'Host', 'Address']

const rowsOf = (site: string | undefined, found: SiteVms | undefined) =>
  (found?.items ?? []).map(({ id, name, power, hostName, address }) => ({
    key: `${site} ${id}`,
    cells: [
      <a key="name" href={atSite(site, paths.vm(id))} className="link">
        {name}
      </a>,
      site ?? 'Home site',
      <span key="power" className="capitalize">
        {power}
      </span>,
      hostName,
      address,
    ],
  }))

/** Each site is asked on its own, so a slow one delays no other results. */
export function VmSearch({ sites, search }: { sites: readonly Site[]; search: string }) {
  const own = useQuery(queries.vms())
  const asked = sites.filter(({ state }) => state.status === 'connected' && state.granted?.role)
  const results = useQueries({ queries: asked.map(({ id }) => siteQueries.vms(id, search)) })
  const atHome = findVms(own.data ?? [], search)
  const rows = [...rowsOf(undefined, atHome), ...asked.flatMap(({ name }, at) => rowsOf(name, results[at]?.data))]
  const total = results.reduce((sum, { data }) => sum + (data?.total ?? 0), atHome.total)
  const pending = asked.filter((_, at) => results[at]?.isPending)
  const missed = sites.filter(site => results[asked.indexOf(site)]?.isError ?? true)
  const names = (some: readonly Site[]) => some.map(({ name }) => name).join(', ')
  const notes = [
    total > rows.length && `Showing ${rows.length} of ${total}. Enter more of the name.`,
    pending.length > 0 && `Waiting for ${names(pending)}.`,
    missed.length > 0 && `Could not search ${names(missed)}.`,
  ].filter(Boolean)
  const empty = own.isPending || pending.length > 0 ? 'Searching…' : 'No VM matches.'
  return (
    <Card padded={false}>
      <SimpleTable label="VMs of all sites" head={HEAD} rows={rows} empty={empty} />
      {notes.length > 0 && <p className="border-t px-4 py-2 text-ink-2">{notes.join(' ')}</p>}
    </Card>
  )
}
