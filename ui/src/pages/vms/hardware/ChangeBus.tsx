import { useState } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { whyNotTheseBuses } from '../../../../../mgmt/src/vms/devices/devices.rules.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { type VmDisk, vmApi } from '../vm-api.ts'
import { BUS_OPTIONS, busHint } from './device-options.ts'

type Props = { vm: Vm; disk: VmDisk; name: string; onClose: () => void }

/** Connects a disk to another controller. */
export function ChangeBus({ vm, disk, name, onClose }: Props) {
  const [bus, setBus] = useState(disk.bus)
  const buses = vm.config.disks.map(each => (each.id === disk.id ? bus : each.bus))
  const problem = whyNotTheseBuses(vm.config, buses)
  const save = useAction({
    title: `Change the bus of ${name}`,
    run: () => vmApi.updateDisk(vm.id, disk.id, { bus }),
    done: `Bus of ${name} changed`,
    refresh: [['vms']],
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title={`Change the bus of ${name}`}
      description="The data is not changed. The guest needs a driver for the new bus; if it does not boot, change the bus back."
      action="Save"
      reason={problem ?? (bus === disk.bus ? 'No changes to save' : null)}
      submit={save}
    >
      <Field label="Bus" error={problem} hint={busHint(bus)}>
        <Select options={BUS_OPTIONS} value={bus} onChange={setBus} />
      </Field>
    </FormDialog>
  )
}
