import { useQuery } from '@tanstack/react-query'
import { queries } from '../../../api/queries.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { DrivePicker } from './DrivePicker.tsx'
import type { LocationDraft } from './target-draft.ts'

type Props = { value: LocationDraft; onChange: (part: Partial<LocationDraft>) => void }

export function UsbFields({ value, onChange }: Props) {
  const hosts = useQuery(queries.hosts()).data ?? []
  const hostId = value.hostId || (hosts[0]?.id ?? '')
  return (
    <>
      <Field label="Host" hint="The drives only serve the VMs of this host. You can add more drives afterwards.">
        <Select
          options={hosts.map(({ id, name }) => ({ value: id, label: name }))}
          value={hostId}
          onChange={id => onChange({ hostId: id, drive: null })}
        />
      </Field>
      {hostId && (
        <DrivePicker
          hostId={hostId}
          value={value.drive}
          suggestedName="Drive 1"
          onChange={drive => onChange({ hostId, drive })}
        />
      )}
    </>
  )
}
