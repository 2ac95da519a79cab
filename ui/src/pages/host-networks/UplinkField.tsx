import { useQuery } from '@tanstack/react-query'
import { named } from '../../../../mgmt/src/network/host-networks/host-network.rules.ts'
import { hostNetworks } from '../../api/host-network-queries.ts'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { MANAGEMENT_UPLINK } from './host-network-view.ts'

type Props = { label?: string; value: string; error: string | undefined; onChange: (uplink: string) => void }

/** The choice of an uplink, if there is one to make. Empty stands for the management uplink. */
export function UplinkField({ label = 'Uplink', value, error, onChange }: Props) {
  const uplinks = useQuery(hostNetworks()).data?.config.uplinks ?? []
  const current = named(uplinks, value)?.name ?? value
  const names = [...new Set([...uplinks.map(({ name }) => name), current])].filter(name => name !== '')
  if (names.length === 0) return null
  const options = [{ value: '', label: MANAGEMENT_UPLINK }, ...names.map(name => ({ value: name, label: name }))]
  return (
    <Field label={label} error={error}>
      <Select options={options} value={current} onChange={onChange} />
    </Field>
  )
}
