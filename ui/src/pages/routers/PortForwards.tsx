import type { Router } from '../../../../mgmt/api-types.ts'
import { isRange, rangeText } from '../../../../mgmt/src/network/routers/translations/ranges.rules.ts'
import type { Tagged } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { Field } from '../../ui/Field.tsx'
import { EntryCard } from './EntryCard.tsx'
import { type EntryProps, useEntryForm } from './entries.ts'
import { forwardedPortsOf, PortFields, portsDraft } from './PortFields.tsx'
import { VmChoice, VmLink } from './RoutedVms.tsx'
import { externalAddress, serviceText } from './router-view.ts'

function PortForwardDialog(props: EntryProps<'portForwards'>) {
  const { router } = props
  const { form, dialog, errorOf } = useEntryForm('portForwards', props, {
    toDraft: entry => ({
      ports: portsDraft(entry),
      vmId: entry && !router.state.deletedVmIds?.includes(entry.vmId) ? entry.vmId : null,
    }),
    toEntry: ({ ports, vmId }) => ({ ...forwardedPortsOf(ports), vmId: vmId ?? '' }),
  })
  const { ports, vmId } = form.draft
  return (
    <FormDialog
      {...dialog}
      description={`Connections to this port of ${externalAddress(router)} go to the target port of the VM.`}
      reason={ports.port.trim() === '' ? 'Enter a port' : vmId === null ? 'Choose a VM' : null}
    >
      <PortFields takesRange {...form.field('ports')} errorOf={errorOf} />
      <Field label="Virtual machine" required error={errorOf('vmId')}>
        <VmChoice router={router} {...form.field('vmId')} />
      </Field>
    </FormDialog>
  )
}

export const PortForwards = ({ router }: { router: Tagged<Router> }) => (
  <EntryCard
    router={router}
    list="portForwards"
    title="Port forwards"
    addLabel="Add port forward"
    empty="A port forward leads a port or a range of ports of the router's external address to a VM."
    needsUplink
    head={['Listens on', 'Virtual machine', 'Target port']}
    nameOf={forward => serviceText(externalAddress(router), forward)}
    cellsOf={({ vmId, targetPort, ...ports }) => [
      <VmLink key="vm" vmId={vmId} />,
      isRange(ports) ? rangeText(ports) : targetPort,
    ]}
    Dialog={PortForwardDialog}
  />
)
