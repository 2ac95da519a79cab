import { useState } from 'react'
import { useSites } from '../../../api/useSites.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { byName } from '../../../util/sort.ts'
import { MigrateToSite } from './MigrateToSite.tsx'
import { type MigrateProps, MoveToHost } from './MoveToHost.tsx'
import { useHasOtherHosts } from './useMove.ts'

const THIS_CLUSTER = 'cluster'

/** Migrates VMs within the cluster, or to another site. */
export function MigrateDialog(props: MigrateProps) {
  const sites = useSites().toSorted(byName)
  const options = [
    ...(useHasOtherHosts() ? [{ value: THIS_CLUSTER, label: 'Another host of this cluster' }] : []),
    ...sites.map(({ id, name }) => ({ value: id, label: `Site ${name}` })),
  ]
  const [chosen = options[0]?.value ?? THIS_CLUSTER, setChosen] = useState<string>()
  const site = sites.find(({ id }) => id === chosen)
  const destination = sites.length > 0 && (
    <Field label="Destination">
      <Select options={options} value={chosen} onChange={setChosen} />
    </Field>
  )
  if (site === undefined) return <MoveToHost {...props} destination={destination} />
  return <MigrateToSite key={site.id} {...props} site={site} destination={destination} />
}
