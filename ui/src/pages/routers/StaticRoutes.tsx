import type { Router } from '../../../../mgmt/api-types.ts'
import type { Tagged } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { EntryCard } from './EntryCard.tsx'
import { type EntryProps, useEntryForm } from './entries.ts'
import { uplinkSubnet } from './router-view.ts'

function StaticRouteDialog(props: EntryProps<'routes'>) {
  const { form, dialog, errorOf } = useEntryForm('routes', props, {
    toDraft: entry => ({ destination: entry?.destination ?? '', nextHop: entry?.nextHop ?? '' }),
    toEntry: draft => draft,
  })
  const { destination, nextHop } = form.draft
  const subnet = uplinkSubnet(props.router)
  return (
    <FormDialog {...dialog} reason={destination.trim() && nextHop.trim() ? null : 'Enter a destination and a next hop'}>
      <Field label="Destination" required hint="A subnet, such as 172.16.0.0/16." error={errorOf('destination')}>
        <Input mono {...form.text('destination')} />
      </Field>
      <Field
        label="Next hop"
        required
        hint={`The address of a VM in the router's networks${subnet ? `, or of a router in ${subnet}` : ''}.`}
        error={errorOf('nextHop')}
      >
        <Input mono {...form.text('nextHop')} />
      </Field>
    </FormDialog>
  )
}

export const StaticRoutes = ({ router }: { router: Tagged<Router> }) => (
  <EntryCard
    router={router}
    list="routes"
    title="Static routes"
    addLabel="Add static route"
    empty="A static route sends the traffic for a subnet to a VM, such as a VPN server, or to another router."
    head={['Destination', 'Next hop']}
    nameOf={({ destination }) => destination}
    cellsOf={({ nextHop }) => [nextHop]}
    Dialog={StaticRouteDialog}
  />
)
