import { useQuery } from '@tanstack/react-query'
import { queries } from '../../../api/queries.ts'
import { compareValues } from '../../../table/columns.ts'
import { MultiPicker } from '../../../ui/MultiPicker.tsx'
import { nameIn } from '../../../util/name-in.ts'

type Props = {
  label?: string
  withTemplates?: boolean
  value: readonly string[]
  onChange: (ids: readonly string[]) => void
}

/** Chooses several VMs by their names. */
export function VmPicker({ label = 'Virtual machines', withTemplates = false, value, onChange }: Props) {
  const vms = useQuery(queries.allVms()).data
  const items = vms
    ?.filter(({ config }) => withTemplates || !config.template)
    .map(({ id, name, state }) => ({ value: id, label: name, description: state.hostName && `On ${state.hostName}` }))
    .toSorted((a, b) => compareValues(a.label, b.label))
  return (
    <MultiPicker
      label={label}
      nouns={['a virtual machine', 'virtual machines']}
      items={items}
      nameOf={id => nameIn(vms, id, 'A deleted VM')}
      value={value}
      onChange={onChange}
    />
  )
}
