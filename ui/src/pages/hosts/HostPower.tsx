import { Power, RotateCcw } from 'lucide-react'
import { useState } from 'react'
import type { Host } from '../../../../mgmt/api-types.ts'
import type { HostAction } from '../../../../mgmt/src/host/overview/host.schema.ts'
import { useDenied } from '../../api/can.ts'
import { Button } from '../../ui/Button.tsx'
import { HostPowerDialog } from './HostPowerDialog.tsx'

/** The buttons that reboot a host and power it off. */
export function HostPower({ host }: { host: Host }) {
  const denied = useDenied('hosts:power')
  const [asked, setAsked] = useState<HostAction>()
  const blocked = denied ?? (host.state.status === 'online' ? null : 'The host is not online.')
  return (
    <>
      <Button icon={<RotateCcw />} disabledReason={blocked} onClick={() => setAsked('reboot')}>
        Reboot
      </Button>
      <Button variant="danger-ghost" icon={<Power />} disabledReason={blocked} onClick={() => setAsked('power-off')}>
        Power off
      </Button>
      {asked && <HostPowerDialog host={host} action={asked} onClose={() => setAsked(undefined)} />}
    </>
  )
}
