import type { Vm } from '../../../../mgmt/api-types.ts'
import { useComputeHosts } from '../../api/useComputeHosts.ts'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'
import { useHasOtherHosts } from './move/useMove.ts'

/** In place of the id of a host. */
export const SPREAD = 'spread'

type Props = { original: Vm; hostId: string; onChange: (hostId: string) => void }

/** The host for the clones of a VM, in a cluster. */
export function CloneHost({ original, hostId, onChange }: Props) {
  const hosts = useComputeHosts() ?? []
  if (!useHasOtherHosts()) return null
  const options = hosts.map(({ id, name, state }) => ({
    value: id,
    label: id === original.state.hostId ? `${name} (same as source)` : name,
    disabled: state.status !== 'online' || state.maintenance !== 'off',
  }))
  const hints = {
    [original.state.hostId]: '',
    [SPREAD]: 'The hosts take the clones in turn. Needs a shared pool.',
  }
  return (
    <Field label="Host" hint={hints[hostId] ?? 'Needs a pool that this host can access: shared or local.'}>
      <Select
        options={[...options, { value: SPREAD, label: 'Spread over all hosts' }]}
        value={hostId}
        onChange={onChange}
      />
    </Field>
  )
}
