import type { Vm } from '../../../../../mgmt/api-types.ts'
import { whyNotTheseBuses } from '../../../../../mgmt/src/vms/devices/devices.rules.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { type VmDisk, vmApi } from '../vm-api.ts'
import { BUS_OPTIONS, busHint } from './device-options.ts'

type Props = { vm: Vm; disk: VmDisk; name: string; onClose: () => void }

/** Connects a disk to another controller. */
export function ChangeBus({ vm, disk, name, onClose }: Props) {
  const form = useForm({
    resource: disk,
    read: () => vmApi.readDisk(vm, disk),
    toDraft: ({ bus }) => ({ bus }),
    save: (draft, { ifMatch }) => vmApi.updateDisk(vm.id, disk.id, draft, ifMatch),
    done: `Bus of ${name} changed`,
    refresh: [['vms']],
    onSuccess: onClose,
  })
  const { bus } = form.draft
  const buses = vm.config.disks.map(each => (each.id === disk.id ? bus : each.bus))
  const problem = whyNotTheseBuses(vm.config, buses)
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title={`Change the bus of ${name}`}
      description="The data is not changed. The guest needs a driver for the new bus; if it does not boot, change the bus back."
      action="Save"
      reason={problem ?? form.unchanged}
      submit={form}
    >
      <Field label="Bus" error={problem} hint={busHint(bus)}>
        <Select options={BUS_OPTIONS} {...form.field('bus')} />
      </Field>
    </FormDialog>
  )
}
