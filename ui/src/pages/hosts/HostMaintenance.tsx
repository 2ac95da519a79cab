import { useQuery, useQueryClient } from '@tanstack/react-query'
import { Wrench } from 'lucide-react'
import { useState } from 'react'
import type { Host } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { hostMaintenance } from '../../api/placement-queries.ts'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { type Evacuated, ExitMaintenanceDialog } from './ExitMaintenanceDialog.tsx'
import { MaintenanceDialog } from './MaintenanceDialog.tsx'

/** Enters and exits maintenance mode. */
export function HostMaintenance({ host }: { host: Host }) {
  const { status, maintenance } = host.state
  const denied = useDenied('hosts:power')
  const isOn = maintenance === 'on'
  const params = { id: host.id }
  const exit = useAction({
    title: `Exit maintenance mode on ${host.name}`,
    run: (returnVms: boolean) => api('POST', '/hosts/{id}/actions/exit-maintenance', { params, query: { returnVms } }),
    refresh: [['hosts'], ['tasks']],
  })
  const client = useQueryClient()
  const [evacuated, setEvacuated] = useState<Evacuated>()
  // There is only something to ask when VMs can return.
  const beginExit = useAction({
    title: `Exit maintenance mode on ${host.name}`,
    run: async () => (await client.fetchQuery(hostMaintenance(host.id))).evacuated,
    onSuccess: vms => (vms?.some(({ reason }) => reason === null) ? setEvacuated(vms) : exit.mutate(false)),
  })
  const [isAsking, setAsking] = useState(false)
  const reason = status === 'online' ? null : 'The host is not online.'
  const busy =
    maintenance === 'entering'
      ? 'Its virtual machines are being migrated or shut down. To stop this, cancel the task.'
      : null
  return (
    <>
      <Button
        icon={<Wrench />}
        disabledReason={denied ?? reason ?? busy}
        busy={beginExit.isPending || exit.isPending}
        onClick={() => (isOn ? beginExit.mutate() : setAsking(true))}
      >
        {isOn ? 'Exit maintenance mode' : 'Maintenance'}
      </Button>
      {isAsking && <MaintenanceDialog host={host} onClose={() => setAsking(false)} />}
      {isOn && evacuated !== undefined && (
        <ExitMaintenanceDialog
          host={host}
          evacuated={evacuated}
          onClose={() => setEvacuated(undefined)}
          onExit={returnVms => {
            setEvacuated(undefined)
            exit.mutate(returnVms)
          }}
        />
      )}
    </>
  )
}

/** The VMs that were shut down for maintenance. */
function ShutDownVms({ hostId }: { hostId: string }) {
  const names = useQuery(hostMaintenance(hostId)).data?.vms.map(({ name }) => name) ?? []
  return names.length === 0 ? null : <> Shut down for maintenance: {names.join(', ')}.</>
}

export function MaintenanceNotice({ host }: { host: Host }) {
  if (host.state.maintenance !== 'on') return null
  return (
    <Notice tone="warn" title="This host is in maintenance mode">
      Virtual machines cannot be created or started on it. You can reboot, power off or service it.
      <ShutDownVms hostId={host.id} />
    </Notice>
  )
}
