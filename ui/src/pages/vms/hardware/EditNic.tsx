import type { Vm } from '../../../../../mgmt/api-types.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { useNetworksFor } from '../../networks/useNetworksFor.ts'
import { type VmNic, vmApi } from '../vm-api.ts'
import { MODEL_OPTIONS } from './device-options.ts'

/** Connects an adapter to another network, even while the VM is running. */
export function EditNic({ vm, nic, onClose }: { vm: Vm; nic: VmNic; onClose: () => void }) {
  const networks = useNetworksFor(vm)
  const form = useForm({
    resource: nic,
    read: () => vmApi.readNic(vm, nic),
    toDraft: ({ networkId, model }) => ({ networkId, model }),
    save: (_, { changes, ifMatch }) => vmApi.updateNic(vm.id, nic.id, changes, ifMatch),
    done: 'Network adapter changed',
    refresh: [['vms'], ['networks']],
    onSuccess: onClose,
  })
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title="Edit network adapter"
      description={nic.mac}
      action="Save"
      reason={form.unchanged}
      submit={form}
    >
      <Field label="Network">
        <Select
          options={networks.map(network => ({ value: network.id, label: network.name }))}
          {...form.field('networkId')}
        />
      </Field>
      <Field label="Model" hint="On a running VM, a new model takes effect at the next restart.">
        <Select options={MODEL_OPTIONS} {...form.field('model')} />
      </Field>
    </FormDialog>
  )
}
