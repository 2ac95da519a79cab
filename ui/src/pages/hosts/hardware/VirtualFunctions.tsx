import { type FormEvent, useState } from 'react'
import type { Host, Inventory } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { CopyAs } from '../../../components/copy-as/CopyAs.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Input } from '../../../ui/Input.tsx'

type Device = Inventory['pci'][number]

function Row({ host, device }: { host: Host; device: Device }) {
  const { most = 0, present = 0 } = device.virtualFunctions ?? {}
  const [text, setText] = useState(String(present))
  const denied = useDenied('settings:write')
  const count = Number(text)
  const isValid = /^\d+$/.test(text) && count <= most
  const save = useAction({
    title: `Change the virtual functions of ${device.address}`,
    run: () =>
      api('PUT', '/hosts/{id}/hardware/virtual-functions', {
        params: { id: host.id },
        body: { address: device.address, count },
      }),
    refresh: [queries.hardware(host.id).queryKey],
    done: 'Virtual functions changed',
  })
  const reason = count === present ? 'No changes to save' : isValid ? denied : `Enter a number up to ${most}`
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) save.mutate()
  }
  return (
    <li>
      <form onSubmit={submit} className="flex flex-wrap items-center gap-3">
        <span className="min-w-0 flex-1 truncate">
          {device.device || device.kind} <span className="font-mono text-xs text-ink-3">{device.address}</span>
        </span>
        <span className="w-28">
          <Input
            aria-label={`Virtual functions of ${device.address}`}
            inputMode="numeric"
            suffix={`of ${most}`}
            value={text}
            onChange={event => setText(event.target.value)}
          />
        </span>
        <Button type="submit" busy={save.isPending} disabledReason={reason}>
          Save
        </Button>
        <CopyAs reason={reason} />
      </form>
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
          <Row key={`${device.address} ${device.virtualFunctions?.present}`} host={host} device={device} />
        ))}
      </ul>
    </Card>
  )
}
