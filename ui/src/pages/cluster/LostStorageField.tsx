import type { LostStorageResponse } from '../../../../mgmt/api-types.ts'
import { api, getTagged } from '../../api/client.ts'
import { withCurrent } from '../../api/current.ts'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'

const RESPONSES = [
  {
    value: 'conservative',
    label: 'Restart its VMs (conservative)',
    hint: 'They restart on a host that reaches the pool. If that takes a reset of their host, it waits until no working VM is left there.',
  },
  {
    value: 'aggressive',
    label: 'Restart its VMs (aggressive)',
    hint: 'They restart on a host that reaches the pool. If that takes a reset of their host, it also ends working VMs that cannot be migrated.',
  },
  { value: 'disabled', label: 'Only raise an alert', hint: 'The VMs wait until their host reaches the pool again.' },
] as const

/** What high availability does when a host loses a shared pool. */
export function LostStorageField({ value, disabled }: { value: LostStorageResponse; disabled: boolean }) {
  const save = useAction<LostStorageResponse>({
    title: 'Change the response to lost storage',
    run: lostStorage =>
      withCurrent(
        () => getTagged('/cluster/high-availability'),
        ({ enabled }, ifMatch) =>
          api('PATCH', '/cluster/high-availability', { body: { enabled, lostStorage }, ifMatch }),
      ),
    refresh: [['members']],
  })
  const shown = save.isPending ? save.variables : value
  return (
    <Field label="If a host loses a shared pool" hint={RESPONSES.find(each => each.value === shown)?.hint}>
      <Select
        className="max-w-72"
        options={RESPONSES}
        value={shown}
        disabled={disabled}
        onChange={next => save.mutate(next)}
      />
    </Field>
  )
}
