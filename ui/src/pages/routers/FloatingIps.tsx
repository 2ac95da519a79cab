import type { Router } from '../../../../mgmt/api-types.ts'
import type { Tagged } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Switch } from '../../ui/Switch.tsx'
import { EntryCard } from './EntryCard.tsx'
import { type EntryProps, useEntryForm } from './entries.ts'
import { VmChoice, VmLink } from './RoutedVms.tsx'
import { uplinkSubnet } from './router-view.ts'

function FloatingIpDialog(props: EntryProps<'floatingIps'>) {
  const { router } = props
  const { form, dialog, errorOf } = useEntryForm('floatingIps', props, {
    toDraft: entry => ({
      address: entry?.address ?? '',
      vmId: entry?.vmId && !router.state.deletedVmIds?.includes(entry.vmId) ? entry.vmId : null,
      isVirtual: entry?.targetAddress !== undefined,
      targetAddress: entry?.targetAddress ?? router.state.virtualAddresses?.[0]?.address ?? '',
    }),
    toEntry: ({ address, vmId, isVirtual, targetAddress }) => ({
      address,
      ...(isVirtual ? { targetAddress } : { vmId }),
    }),
  })
  const { address, isVirtual } = form.draft
  return (
    <FormDialog {...dialog} reason={address.trim() ? null : 'Enter an address'}>
      <Field label="Address" required hint={`A free address in ${uplinkSubnet(router)}.`} error={errorOf('address')}>
        <Input mono {...form.text('address')} />
      </Field>
      <Switch
        label="Follow a failover"
        hint="For VMs that share an address, as with keepalived."
        {...form.toggle('isVirtual')}
      />
      {isVirtual ? (
        <Field
          label="Virtual address"
          required
          hint="Declare it first for the network adapter of each VM."
          error={errorOf('targetAddress')}
        >
          <Input mono {...form.text('targetAddress')} />
        </Field>
      ) : (
        <Field
          label="Virtual machine"
          hint="All its ports become reachable, unless it is in a security group. Without a VM, the address is only reserved."
          error={errorOf('vmId')}
        >
          <VmChoice router={router} {...form.field('vmId')} />
        </Field>
      )}
    </FormDialog>
  )
}

export const FloatingIps = ({ router }: { router: Tagged<Router> }) => (
  <EntryCard
    router={router}
    list="floatingIps"
    title="Floating IP addresses"
    addLabel="Add floating IP"
    empty="A floating IP gives one VM an external address of its own, which you can move to another VM."
    needsUplink
    head={['Address', 'Virtual machine']}
    nameOf={({ address }) => address}
    cellsOf={({ vmId, targetAddress }) => [
      targetAddress ? `The VM that has ${targetAddress}` : <VmLink key="vm" vmId={vmId} />,
    ]}
    Dialog={FloatingIpDialog}
  />
)
