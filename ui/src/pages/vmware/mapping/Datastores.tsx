import { useQuery } from '@tanstack/react-query'
import { useMemo } from 'react'
import type { AssessedVm, VmwareMappingItem } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { Combobox } from '../../../ui/Combobox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { byName } from '../../../util/sort.ts'
import { formatBytes } from '../../../util/units.ts'
import { vmwareQueries } from '../vmware-queries.ts'
import { controlOf, type Draft } from './draft.ts'
import { MappingCard } from './MappingCard.tsx'

const NO_EXCEPTION = { value: 'datastore', label: 'The pool of its datastore' }

const disksOf = (vms: readonly AssessedVm[] = []): VmwareMappingItem[] =>
  vms
    .filter(({ status }) => status !== 'skipped')
    .flatMap(vm =>
      vm.disks.map(({ ref, label, sizeBytes }) => ({
        ref,
        name: `${vm.name}/${label}`,
        detail: formatBytes(sizeBytes),
        vms: 1,
        status: 'proposed',
        choice: null,
        target: null,
        note: null,
      })),
    )

export function Datastores({ sourceId, draft }: { sourceId: string; draft: Draft }) {
  const { mapping, choices, change } = draft
  const vms = useQuery(vmwareQueries.vms(sourceId)).data
  const disks = useMemo(
    () => disksOf(vms).filter(disk => !mapping.disks.some(({ ref }) => ref === disk.ref)),
    [vms, mapping],
  )
  const exceptions = [...mapping.disks, ...disks.filter(({ ref }) => choices.disks?.[ref])]
  const pools = (useQuery(queries.pools()).data ?? [])
    .filter(({ state }) => state.content.includes('volumes'))
    .sort(byName)
    .map(({ id, name, state }) => ({ value: id, label: `${name} (${formatBytes(state.availableBytes)} free)` }))
  const options = [...pools, { value: 'local', label: 'The local pool of the importing host' }]
  const selectFor = (field: 'datastores' | 'disks') => (item: VmwareMappingItem) => (
    <Select
      aria-label={`Pool for ${item.name}`}
      placeholder="Choose a pool"
      options={field === 'disks' ? [NO_EXCEPTION, ...options] : options}
      {...controlOf(draft, field, item)}
    />
  )
  return (
    <>
      <MappingCard
        title="Datastores"
        items={mapping.datastores}
        chosen={choices.datastores}
        control={selectFor('datastores')}
      >
        <Field label="Put a disk into another pool">
          <Combobox
            clearOnSelect
            placeholder="Choose a disk"
            items={disks.map(({ ref, name, detail }) => ({ value: ref, label: name, description: detail }))}
            value={null}
            onChange={ref => ref && change({ disks: { [ref]: NO_EXCEPTION.value, ...choices.disks } })}
          />
        </Field>
      </MappingCard>
      {exceptions.length > 0 && (
        <MappingCard
          title="Disks in other pools"
          items={exceptions}
          chosen={choices.disks}
          control={selectFor('disks')}
        />
      )}
    </>
  )
}
