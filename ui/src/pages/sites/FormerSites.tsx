import { useQuery } from '@tanstack/react-query'
import type { FormerSite, Site } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { siteQueries } from '../../api/site-queries.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { Select } from '../../ui/Select.tsx'

const NOUNS: Record<string, string> = {
  replications: 'Replications',
  'standby-vms': 'Standby VMs',
  'recovery-plans': 'Recovery plans',
  vms: 'VMs that have failed over',
}
const MAX_NAMES = 10
const WARNING = 'It can then overwrite that site’s replicas, and stop the VMs that are replicated to it.'

export function Dependents({ items }: { items: FormerSite['dependents'] }) {
  return (
    <ul className="flex flex-col gap-1 text-ink-2">
      {[...Map.groupBy(items, each => each.kind)].map(([kind, all]) => (
        <li key={kind}>
          {NOUNS[kind] ?? kind}:{' '}
          {all
            .slice(0, MAX_NAMES)
            .map(({ name }) => name)
            .join(', ')}
          {all.length > MAX_NAMES && ` and ${all.length - MAX_NAMES} more`}
        </li>
      ))}
    </ul>
  )
}

/** Empty for a new site. Without former sites, it shows nothing. */
export function FormerSiteField({ value, onChange }: { value: string; onChange: (id: string) => void }) {
  const former = useQuery(siteQueries.former()).data?.items ?? []
  if (former.length === 0) return null
  const chosen = former.find(({ id }) => id === value)
  const options = former.map(({ id, name }) => ({ value: id, label: `The former site ${name}` }))
  return (
    <>
      <Field label="Continue as" hint={chosen ? WARNING : 'Choose the former site if you are pairing with it again.'}>
        <Select options={[{ value: '', label: 'A new site' }, ...options]} value={value} onChange={onChange} />
      </Field>
      {chosen && <Dependents items={chosen.dependents} />}
    </>
  )
}

function Offer({ site, former }: { site: Site; former: FormerSite }) {
  const denied = useDenied('settings:write')
  const title = `Continue as the former site ${former.name}`
  const proceed = useAction({
    title,
    run: () =>
      api('POST', '/sites/{id}/actions/continue', { params: { id: site.id }, body: { formerSite: former.id } }),
    refresh: [['sites'], ['standby-vms']],
  })
  const ask = async () => {
    const message = `Only do this if you know that ${site.name} is that site. ${WARNING}`
    const details = <Dependents items={former.dependents} />
    if (await confirm({ title: `${title}?`, message, details, action: 'Continue' })) proceed.mutate()
  }
  return (
    <Notice tone="info">
      <span className="flex flex-col items-start gap-2">
        It reports hosts of the former site {former.name}, whose replications and standby VMs are not working.
        <Button size="sm" busy={proceed.isPending} disabledReason={denied} onClick={ask}>
          Continue as former site…
        </Button>
      </span>
    </Notice>
  )
}

/** For a site that was paired again as a new one. */
export function ContinuationOffer({ site }: { site: Site }) {
  const former = useQuery(siteQueries.former()).data?.items.find(({ successorId }) => successorId === site.id)
  return former && <Offer site={site} former={former} />
}
