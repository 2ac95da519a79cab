import { useState } from 'react'
import { whyNotTheseBuses } from '../../../../../mgmt/src/vms/devices/devices.rules.ts'
import type { Vm } from '../../../api/types.ts'
import { FormError } from '../../../components/FormError.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Modal } from '../../../ui/Modal.tsx'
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
    <Modal
      open
      size="sm"
      onClose={onClose}
      title={`Change the bus of ${name}`}
      description="The data is not changed. The guest needs a driver for the new bus; if it does not boot, change the bus back."
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button
            variant="primary"
            busy={save.isPending}
            disabledReason={problem ?? (bus === disk.bus ? 'No changes to save' : null)}
            onClick={() => save.mutate()}
          >
            Save
          </Button>
        </>
      }
    >
      <div className="flex flex-col gap-4">
        <Field label="Bus" error={problem} hint={busHint(bus)}>
          <Select options={BUS_OPTIONS} value={bus} onChange={setBus} />
        </Field>
        <FormError error={save.error} />
      </div>
    </Modal>
  )
}
