import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { type VmNic, vmApi } from '../vm-api.ts'
import { MODEL_OPTIONS } from './device-options.ts'

/** Connects an adapter to another network, even while the VM is running. */
export function EditNic({ vm, nic, onClose }: { vm: Vm; nic: VmNic; onClose: () => void }) {
  const networks = useQuery(queries.networks()).data ?? []
  const [networkId, setNetworkId] = useState(nic.networkId)
  const [model, setModel] = useState(nic.model)
  const save = useAction({
    title: 'Change the network adapter',
    run: () => vmApi.updateNic(vm.id, nic.id, { networkId, model }),
    done: 'Network adapter changed',
    refresh: [['vms'], ['networks']],
    onSuccess: onClose,
    quiet: true,
  })
  const isSame = networkId === nic.networkId && model === nic.model
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title="Edit network adapter"
      description={nic.mac}
      action="Save"
      reason={isSame ? 'No changes to save' : null}
      submit={save}
    >
      <Field label="Network">
        <Select
          options={networks.map(network => ({ value: network.id, label: network.name }))}
          value={networkId}
          onChange={setNetworkId}
        />
      </Field>
      <Field label="Model" hint="On a running VM, a new model takes effect at the next restart.">
        <Select options={MODEL_OPTIONS} value={model} onChange={setModel} />
      </Field>
    </FormDialog>
  )
}
