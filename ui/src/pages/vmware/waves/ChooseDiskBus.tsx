import type { ImportWave, WaveVm } from '../../../../../mgmt/api-types.ts'
import { BUSES } from '../../../../../mgmt/src/vms/devices/devices.rules.ts'
import { api } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Field } from '../../../ui/Field.tsx'
import { type Option, Select } from '../../../ui/Select.tsx'
import { WAVE_KEYS } from './wave-queries.ts'

type Choice = keyof typeof BUSES | 'automatic'

const OPTIONS: Option<Choice>[] = [
  { value: 'automatic', label: 'Automatic' },
  ...Object.entries(BUSES).map(([bus, { label }]) => ({ value: bus as Choice, label })),
]

export const diskBusOf = ({ config }: ImportWave, { ref, name }: WaveVm) =>
  config.diskBuses?.find(({ vm }) => vm === ref || vm.toLowerCase() === name.toLowerCase())

export function ChooseDiskBus({ wave, vm, onClose }: { wave: ImportWave; vm: WaveVm; onClose: () => void }) {
  const form = useForm({
    resource: wave,
    read: byId('/import-waves/{id}'),
    toDraft: (wave): { bus: Choice } => ({ bus: diskBusOf(wave, vm)?.bus ?? 'automatic' }),
    save({ bus }, { current, ifMatch }) {
      const others = current.config.diskBuses?.filter(each => each !== diskBusOf(current, vm)) ?? []
      const body = { diskBuses: bus === 'automatic' ? others : [...others, { vm: vm.ref, bus }] }
      return api('PATCH', '/import-waves/{id}', { params: { id: wave.id }, body, ifMatch })
    },
    refresh: WAVE_KEYS,
    onSuccess: onClose,
  })
  return (
    <FormDialog title={`Disks of ${vm.name}`} action="Save" submit={form} onClose={onClose}>
      <Field label="Disk bus" hint="The guest needs a driver for it, so test it again. Its copy stays valid.">
        <Select options={OPTIONS} value={form.draft.bus} onChange={bus => form.change({ bus })} />
      </Field>
    </FormDialog>
  )
}
