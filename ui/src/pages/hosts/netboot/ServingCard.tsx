import { type FormEvent, useState } from 'react'
import type { Host, NetworkBoot, PxeConfig } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, getTagged, type Tagged } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { CopyAs } from '../../../components/copy-as/CopyAs.tsx'
import { FormError } from '../../../components/FormError.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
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
  const [config, setConfig] = useState(boot.config)
  // ETag of the displayed values, so that changes by others are not overwritten.
  const [etag, setEtag] = useState(boot.etag)
  const save = useAction<PxeConfig>({
    title: 'Change network boot',
    quiet: true,
    run: async body => {
      await api('PUT', '/hosts/{id}/network-boot', { params: { id: host.id }, body, ifMatch: etag })
      setEtag((await getTagged('/hosts/{id}/network-boot', { params: { id: host.id } })).etag)
    },
    done: 'Settings saved',
    refresh: [['hosts', 'one', host.id, 'network-boot']],
  })
  const { dhcp } = config
  const errors = fieldErrors(save.error)
  const same = JSON.stringify(config) === JSON.stringify(boot.config)
  const reason = denied ?? (same ? 'No changes to save' : null)
  const submit = async (event: FormEvent) => {
    event.preventDefault()
    if (reason !== null) return
    const isRisky = config.enabled && dhcp.mode === 'full'
    const isSure =
      !isRisky ||
      (await confirm({
        title: 'Enable the DHCP server on this network?',
        message:
          'On a network that already has a DHCP server, machines would get wrong addresses. Continue only if there is no other DHCP server on the uplink of this host.',
        action: 'Enable DHCP server',
        typeName: host.name,
      }))
    if (isSure) save.mutate(config)
  }
  const range = (values: { rangeStart?: string; rangeEnd?: string }) => {
    if (dhcp.mode === 'full') setConfig({ ...config, dhcp: { ...dhcp, ...values } })
  }
  return (
    <Card title="Boot server">
      <form onSubmit={event => void submit(event)} className="flex flex-col gap-4 py-1">
        <Switch
          label="Enable network boot"
          hint="Machines on this network can boot the installer from this host. Turn this off when installation is finished."
          checked={config.enabled}
          onChange={enabled => setConfig({ ...config, enabled })}
        />
        <RadioCards
          label="Addresses"
          cards={MODES}
          value={dhcp.mode}
          onChange={mode =>
            setConfig({ ...config, dhcp: mode === 'proxy' ? { mode } : { mode, rangeStart: '', rangeEnd: '' } })
          }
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
          <Select
            options={UNASSIGNED}
            value={config.unassigned}
            onChange={unassigned => setConfig({ ...config, unassigned })}
          />
        </Field>
        <FormError error={save.error} />
        <div className="flex flex-wrap gap-2">
          <Button type="submit" variant="primary" busy={save.isPending} disabledReason={reason}>
            Save
          </Button>
          <CopyAs reason={reason} requests={() => save.mutate(config)} />
        </div>
      </form>
    </Card>
  )
}
