import type { Host, Inventory } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, getTagged } from '../../../api/client.ts'
import { taggedPart } from '../../../api/current.ts'
import { queries } from '../../../api/queries.ts'
import { CopyAs } from '../../../components/copy-as/CopyAs.tsx'
import { FormError } from '../../../components/FormError.tsx'
import { Form } from '../../../forms/Form.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Input } from '../../../ui/Input.tsx'

type Device = Inventory['pci'][number]

function Row({ host, device }: { host: Host; device: Device }) {
  const { most = 0 } = device.virtualFunctions ?? {}
  const denied = useDenied('settings:write')
  const { address } = device
  const params = { id: host.id }
  const form = useForm({
    resource: device,
    async read() {
      const all = await getTagged('/hosts/{id}/hardware', { params })
      return taggedPart(all, all.pci.find(each => each.address === address) ?? device)
    },
    toDraft: ({ virtualFunctions }) => ({ count: String(virtualFunctions?.present ?? 0) }),
    save: ({ count }, { ifMatch }) =>
      api('PUT', '/hosts/{id}/hardware/virtual-functions', {
        params,
        body: { address, count: Number(count) },
        ifMatch,
      }),
    refresh: [queries.hardware(host.id).queryKey],
    done: 'Virtual functions changed',
  })
  const isValid = /^\d+$/.test(form.draft.count) && Number(form.draft.count) <= most
  const reason = form.unchanged ?? (isValid ? denied : `Enter a number up to ${most}`)
  return (
    <li>
      <Form submit={form} reason={reason} onSubmit={form.mutate} className="flex flex-wrap items-center gap-3">
        <span className="min-w-0 flex-1 truncate">
          {device.device || device.kind} <span className="font-mono text-xs text-ink-3">{device.address}</span>
        </span>
        <span className="w-28">
          <Input
            aria-label={`Virtual functions of ${device.address}`}
            inputMode="numeric"
            suffix={`of ${most}`}
            {...form.text('count')}
          />
        </span>
        <Button type="submit" busy={form.isPending} disabledReason={reason}>
          Save
        </Button>
        <CopyAs reason={reason} />
      </Form>
      <FormError error={form.error} />
    </li>
  )
}

/** Devices that support SR-IOV, and their number of virtual functions. */
export function VirtualFunctionsCard({ host, devices }: { host: Host; devices: readonly Device[] }) {
  const able = devices.filter(device => device.virtualFunctions !== null)
  if (able.length === 0) return null
  return (
    <Card title="Virtual functions (SR-IOV)">
      <p className="mb-3 text-ink-3">
        These devices can be split into virtual functions, one per VM. A change briefly interrupts the device.
      </p>
      <ul className="flex flex-col gap-2">
        {able.map(device => (
          <Row key={device.address} host={host} device={device} />
        ))}
      </ul>
    </Card>
  )
}
