import type { NetworkConfig, Vm } from '../../../../mgmt/api-types.ts'
import { useMayEverywhere } from '../../api/can.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Button } from '../../ui/Button.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { type VmNic, vmApi } from '../vms/vm-api.ts'
import { entriesOf } from './security-view.ts'

type Props = {
  vm: Vm
  nic: VmNic
  networkType: NetworkConfig['type'] | undefined
  /** Whether it has the exception now, which an adapter of an earlier version has without the setting. */
  allowsMacSpoofing: boolean
  onClose: () => void
}

/** Declares the addresses of a network adapter. What the guest reports is only a suggestion: it could claim any. */
export function AddressesDialog({ vm, nic, networkType, allowsMacSpoofing, onClose }: Props) {
  const isAdministrator = useMayEverywhere('vms:write')
  const isExempt = (nic: VmNic) => nic.allowMacSpoofing ?? allowsMacSpoofing
  const isOverlay = networkType === 'overlay'
  const form = useForm({
    resource: nic,
    read: () => vmApi.readNic(vm, nic),
    toDraft: nic => ({
      addresses: nic.addresses?.join(', ') ?? '',
      fixedAddress: nic.fixedAddress ?? '',
      allowMacSpoofing: isExempt(nic),
    }),
    save: ({ addresses, fixedAddress, allowMacSpoofing }, { current, ifMatch }) =>
      vmApi.updateNic(
        vm.id,
        nic.id,
        {
          addresses: entriesOf(addresses),
          fixedAddress: fixedAddress.trim() || null,
          ...(allowMacSpoofing !== isExempt(current) && { allowMacSpoofing }),
        },
        ifMatch,
      ),
    refresh: [['vms'], ['security-groups']],
    onSuccess: onClose,
  })
  const addresses = entriesOf(form.draft.addresses)
  const suggested = isOverlay ? [] : vm.state.addresses.filter(each => !addresses.includes(each))
  const restriction = networkType === 'layer2' ? '' : ' While it is in a group, the adapter can use no others.'
  const hint = isOverlay
    ? 'The adapter may use these beside its assigned address. A subnet such as 10.244.1.0/24 allows all its addresses. Enter a virtual address for each VM that shares it.'
    : `Rules that name a group of this VM match these addresses.${restriction}`
  return (
    <FormDialog
      title="Declare addresses"
      description={`${vm.name}, ${nic.mac}`}
      action="Save"
      submit={form}
      onClose={onClose}
    >
      {(isOverlay || nic.fixedAddress) && (
        <Field
          label="Fixed address"
          hint="The IPv4 address that DHCP assigns. After a change, a running guest is offline until you restart it or its network interface."
        >
          <Input mono placeholder="Automatic" {...form.text('fixedAddress')} />
        </Field>
      )}
      <Field label="IPv4 and IPv6 addresses" hint={hint}>
        <Input mono {...form.text('addresses')} />
      </Field>
      <div className="flex flex-wrap gap-2 empty:hidden">
        {suggested.map(address => (
          <Button
            key={address}
            size="sm"
            onClick={() => form.change({ addresses: [...addresses, address].join(', ') })}
          >
            Add {address}
          </Button>
        ))}
      </div>
      {networkType !== 'layer2' && (
        <Checkbox
          label="Allow MAC spoofing"
          hint={`${isOverlay ? 'In an overlay network, this only lets the guest advertise IPv6 routes.' : 'For nested VMs, bridges and keepalived, unless the VM is in a security group.'} The addresses of other projects stay blocked. Only administrators can change it.`}
          disabled={!isAdministrator}
          checked={form.draft.allowMacSpoofing}
          onChange={allowMacSpoofing => form.change({ allowMacSpoofing })}
        />
      )}
    </FormDialog>
  )
}
