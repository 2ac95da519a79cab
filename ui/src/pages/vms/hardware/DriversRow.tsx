import { useQuery } from '@tanstack/react-query'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import type { Tagged } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { SettingRow } from './SettingRow.tsx'

/** The second CD drive, which only exists with a medium. */
export function DriversRow({ vm }: { vm: Tagged<Vm> }) {
  const isos = (useQuery(queries.images()).data ?? []).filter(image => image.state.kind === 'iso')
  const current = vm.config.driversImageId ?? ''
  return (
    <SettingRow
      vm={vm}
      label="Driver CD"
      value={current === '' ? 'None' : (isos.find(iso => iso.id === current)?.name ?? 'An image')}
      draft={config => ({ imageId: config.driversImageId ?? '' })}
      fields={(draft, set) => (
        <Field label="Driver CD" hint="A second CD drive, for example for virtio-win.iso.">
          <Select
            options={[{ value: '', label: 'None' }, ...isos.map(iso => ({ value: iso.id, label: iso.name }))]}
            value={draft.imageId}
            onChange={imageId => set({ imageId })}
          />
        </Field>
      )}
      change={({ imageId }) => ({ driversImageId: imageId || null })}
    />
  )
}
