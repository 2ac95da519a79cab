import { useQuery } from '@tanstack/react-query'
import { Globe, KeyRound, Link2 } from 'lucide-react'
import { useEffect, useState } from 'react'
import type { Site } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { siteQueries } from '../../api/site-queries.ts'
import { ButtonLink } from '../../components/Link.tsx'
import { usePage } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { Input } from '../../ui/Input.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { paths } from '../../util/paths.ts'
import { byName } from '../../util/sort.ts'
import { CodeDialog } from './CodeDialog.tsx'
import { usePreset } from './GrantFields.tsx'
import { HomeCard, SiteCard } from './SiteCard.tsx'
import { SiteDialog } from './SiteDialog.tsx'
import { VmSearch } from './VmSearch.tsx'

/** Each search is a request to every site. */
const TYPING_MS = 300

const urgencyOf = ({ state }: Site) => (state.problem ? 2 : Math.sign(state.summary?.activeAlerts ?? 0))

function Overview({ sites }: { sites: readonly Site[] }) {
  const [typed, setTyped] = useState('')
  const [search, setSearch] = useState('')
  useEffect(() => {
    const timer = setTimeout(() => setSearch(typed.trim()), TYPING_MS)
    return () => clearTimeout(timer)
  }, [typed])
  const sorted = sites.toSorted((a, b) => urgencyOf(b) - urgencyOf(a) || byName(a, b))
  return (
    <div className="flex flex-col gap-4 px-5 pb-5">
      <Input
        type="search"
        aria-label="Find a VM"
        placeholder="Find a VM at any site, by name or IP address"
        className="max-w-md"
        maxLength={100}
        value={typed}
        onChange={event => setTyped(event.target.value)}
      />
      {search && <VmSearch sites={sorted} search={search} />}
      <div className="grid grid-cols-[repeat(auto-fill,minmax(min(20rem,100%),1fr))] gap-4">
        <HomeCard />
        {sorted.map(site => (
          <SiteCard key={site.id} site={site} />
        ))}
      </div>
    </div>
  )
}

export function SitesPage() {
  usePage('Sites')
  const query = useQuery({ ...siteQueries.ofHome(), refetchInterval: 30_000 })
  const [dialog, setDialog] = useState<'code' | 'pair'>()
  const denied = useDenied('settings:write')
  const preset = usePreset()
  const close = () => setDialog(undefined)
  const actions = (
    <>
      <Button icon={<KeyRound />} disabledReason={denied} onClick={() => setDialog('code')}>
        Create pairing code
      </Button>
      <Button variant="primary" icon={<Link2 />} disabledReason={denied} onClick={() => setDialog('pair')}>
        Pair with site
      </Button>
    </>
  )
  const manual = <ButtonLink href={paths.help('sites')}>How it works</ButtonLink>
  return (
    <>
      <PageHeader title="Sites" actions={actions} />
      <QueryState query={query} what="the sites">
        {sites =>
          sites.length === 0 ? (
            <EmptyState icon={<Globe />} title="No other sites yet" actions={manual}>
              Pair with another cluster or host to manage it from here, or to replicate VMs to it. Create a code at the
              site that accepts connections, and enter it at the other one.
            </EmptyState>
          ) : (
            <Overview sites={sites} />
          )
        }
      </QueryState>
      {dialog === 'code' && query.data && preset && <CodeDialog sites={query.data} preset={preset} onClose={close} />}
      {dialog === 'pair' && preset && <SiteDialog preset={preset} onClose={close} />}
    </>
  )
}
