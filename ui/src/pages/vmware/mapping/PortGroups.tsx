import { useQuery } from '@tanstack/react-query'
import type { VmwareMapping } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { Select } from '../../../ui/Select.tsx'
import { byName } from '../../../util/sort.ts'
import { UplinkField } from '../../host-networks/UplinkField.tsx'
import { segmentOf } from '../../networks/network-view.ts'
import { controlOf, type Draft } from './draft.ts'
import { MappingCard } from './MappingCard.tsx'

export function PortGroups({ draft }: { draft: Draft }) {
  const { mapping, choices, change } = draft
  const { uplink = mapping.uplink } = choices
  const networks = (useQuery(queries.allNetworks()).data ?? [])
    .filter(({ projectId }) => !projectId)
    .sort(byName)
    .map(network => ({ value: network.id, label: `${network.name} (${segmentOf(network)})` }))
  const optionsFor = ({ canCreate, choice, target }: VmwareMapping['portGroups'][number]) => [
    ...(canCreate ? [{ value: 'create', label: `Create ${choice === 'create' ? target : 'a network'}` }] : []),
    ...networks,
    { value: 'none', label: 'Leave out its adapters' },
  ]
  return (
    <MappingCard
      title="Port groups"
      items={mapping.portGroups}
      chosen={choices.portGroups}
      control={item => (
        <Select
          aria-label={`Network for ${item.name}`}
          placeholder="Choose a network"
          options={optionsFor(item)}
          {...controlOf(draft, 'portGroups', item)}
        />
      )}
    >
      <UplinkField
        label="Uplink of new networks"
        value={uplink ?? ''}
        error={undefined}
        onChange={name => change({ uplink: name || null })}
      />
    </MappingCard>
  )
}
