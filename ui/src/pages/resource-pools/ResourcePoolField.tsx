import { useQuery } from '@tanstack/react-query'
import { useMayEverywhere } from '../../api/can.ts'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { poolOptions, resourcePoolsQuery } from './resource-pools.ts'

type Props = { value: string | null; onChange: (id: string | null) => void; disabled?: boolean }

/** The resource pool of a VM; only for administrators, and only if there is one to choose. */
export function ResourcePoolField({ value, onChange, disabled }: Props) {
  const enabled = useMayEverywhere('settings:write')
  const pools = useQuery({ ...resourcePoolsQuery(), enabled }).data ?? []
  if (!enabled || pools.length === 0) return null
  return (
    <Field label="Resource pool" hint="Its CPU settings apply from the next start of the VM.">
      <Select
        options={poolOptions(pools, 'That of its project, if any')}
        value={value ?? ''}
        disabled={disabled}
        onChange={id => onChange(id || null)}
      />
    </Field>
  )
}
