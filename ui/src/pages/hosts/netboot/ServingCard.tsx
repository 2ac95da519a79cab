import type { Host, NetworkBoot } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, getTagged, type Tagged } from '../../../api/client.ts'
import { CardForm } from '../../../forms/CardForm.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Card } from '../../../ui/Card.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Switch } from '../../../ui/Switch.tsx'

const UNASSIGNED = [
  { value: 'wait', label: 'Wait five minutes for an answer file' },
  { value: 'install', label: "Show the installer's menu" },
  { value: 'disk', label: 'Boot from local disk' },
] as const

const MODES = [
  {
    value: 'proxy',
    label: 'Alongside another DHCP server',
    description: 'The other server assigns addresses; this host only provides the boot file.',
  },
  {
    value: 'full',
    label: 'As the only DHCP server',
    description: 'For a network without another DHCP server.',
  },
] as const

/** Network boot settings. */
export function ServingCard({ host, boot }: { host: Host; boot: Tagged<NetworkBoot> }) {
  const denied = useDenied('settings:write')
  const form = useForm({
    resource: boot,
    read: () => getTagged('/hosts/{id}/network-boot', { params: { id: host.id } }),
    toDraft: ({ config }) => config,
    save: (body, { ifMatch }) => api('PUT', '/hosts/{id}/network-boot', { params: { id: host.id }, body, ifMatch }),
    done: 'Settings saved',
    refresh: [['hosts', 'one', host.id, 'network-boot']],
  })
  const { draft: config, change } = form
  const { dhcp } = config
  const { errors } = form
  const mayProceed = async () =>
    !config.enabled ||
    dhcp.mode !== 'full' ||
    (await confirm({
      title: 'Enable the DHCP server on this network?',
      message:
        'On a network that already has a DHCP server, machines would get wrong addresses. Continue only if there is no other DHCP server on the uplink of this host.',
      action: 'Enable DHCP server',
      typeName: host.name,
    }))
  const range = (values: { rangeStart?: string; rangeEnd?: string }) => {
    if (dhcp.mode === 'full') change({ dhcp: { ...dhcp, ...values } })
  }
  return (
    <Card title="Boot server">
      <CardForm submit={form} primary reason={denied ?? form.unchanged} mayProceed={mayProceed}>
        <Switch
          label="Enable network boot"
          hint="Machines on this network can boot the installer from this host. Turn this off when installation is finished."
          {...form.toggle('enabled')}
        />
        <RadioCards
          label="Addresses"
          cards={MODES}
          value={dhcp.mode}
          onChange={mode => change({ dhcp: mode === 'proxy' ? { mode } : { mode, rangeStart: '', rangeEnd: '' } })}
        />
        {dhcp.mode === 'full' && (
          <>
            <Notice tone="warn" title="Only on a network without another DHCP server">
              With two DHCP servers, machines get wrong addresses and lose their connection.
            </Notice>
            <div className="grid gap-4 sm:grid-cols-2">
              <Field label="First address" error={errors['dhcp.rangeStart']} hint={boot.state.uplink ?? undefined}>
                <Input value={dhcp.rangeStart} onChange={event => range({ rangeStart: event.target.value })} />
              </Field>
              <Field label="Last address" error={errors['dhcp.rangeEnd']}>
                <Input value={dhcp.rangeEnd} onChange={event => range({ rangeEnd: event.target.value })} />
              </Field>
            </div>
          </>
        )}
        <Field label="Machines without an answer file">
          <Select options={UNASSIGNED} {...form.field('unassigned')} />
        </Field>
      </CardForm>
    </Card>
  )
}
