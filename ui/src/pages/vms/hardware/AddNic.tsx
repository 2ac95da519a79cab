import { useState } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { isUnicast, parseMac } from '../../../../../mgmt/src/core/lib/mac.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { firstNetwork } from '../../networks/first-network.ts'
import { useNetworksFor } from '../../networks/useNetworksFor.ts'
import { type NicRequest, type VmNic, vmApi } from '../vm-api.ts'
import { MODEL_OPTIONS } from './device-options.ts'

/** Adds a network adapter to a VM. */
export function AddNic({ vm, onClose }: { vm: Vm; onClose: () => void }) {
  const networks = useNetworksFor(vm)
  const [chosen, setNetworkId] = useState('')
  const [model, setModel] = useState<VmNic['model']>('virtio')
  const [mac, setMac] = useState('')
  const networkId = chosen || firstNetwork(networks)?.id || ''
  const typedMac = parseMac(mac)
  const isUsable = mac.trim() === '' || (typedMac !== undefined && isUnicast(typedMac))
  const macProblem = isUsable ? null : 'Use a unicast address such as 52:54:00:12:34:56.'
  const add = useAction({
    title: 'Add network adapter',
    run: (body: NicRequest) => vmApi.addNic(vm.id, body),
    done: `Network adapter added to ${vm.name}`,
    refresh: [['vms'], ['networks'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const errors = fieldErrors(add.error)
  const reason = networkId === '' ? 'No networks yet' : macProblem
  const submit = () => {
    add.mutate({ networkId, model, ...(typedMac === undefined ? {} : { mac: typedMac }) })
  }
  return (
    <FormDialog
      onClose={onClose}
      title="Add network adapter"
      description={vm.name}
      action="Add adapter"
      reason={reason}
      submit={add}
      onSubmit={submit}
    >
      <Field label="Network" error={errors.networkId}>
        <Select
          options={networks.map(network => ({ value: network.id, label: network.name }))}
          value={networkId}
          onChange={setNetworkId}
        />
      </Field>
      <Field label="Model" error={errors.model}>
        <Select options={MODEL_OPTIONS} value={model} onChange={setModel} />
      </Field>
      <Field label="MAC address" error={errors.mac ?? macProblem} hint="Leave empty to generate one.">
        <Input mono placeholder="52:54:00:12:34:56" value={mac} onChange={event => setMac(event.target.value)} />
      </Field>
    </FormDialog>
  )
}
