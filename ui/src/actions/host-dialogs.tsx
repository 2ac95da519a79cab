import { useQuery } from '@tanstack/react-query'
import type { Host } from '../../../mgmt/api-types.ts'
import { api } from '../api/client.ts'
import { hostMaintenance } from '../api/placement-queries.ts'
import { useAction } from '../components/useAction.ts'
import { ExitMaintenanceDialog } from '../pages/hosts/ExitMaintenanceDialog.tsx'
import { HostPowerDialog } from '../pages/hosts/HostPowerDialog.tsx'
import { MaintenanceDialog } from '../pages/hosts/MaintenanceDialog.tsx'
import { Button } from '../ui/Button.tsx'
import { Modal } from '../ui/Modal.tsx'
import type { DialogProps } from './action.ts'

/* The dialogs of `host-actions.ts`, loaded when the first one is opened. */

type Props = DialogProps<Host>

export const Enter = ({ item, onClose }: Props) => <MaintenanceDialog host={item} onClose={onClose} />
export const Reboot = ({ item, onClose }: Props) => <HostPowerDialog host={item} action="reboot" onClose={onClose} />
export const PowerOff = ({ item, onClose }: Props) => (
  <HostPowerDialog host={item} action="power-off" onClose={onClose} />
)

export function Exit({ item: host, onClose }: Props) {
  const { data, isFetchedAfterMount } = useQuery(hostMaintenance(host.id))
  const title = `Exit maintenance mode on ${host.name}`
  const { mutate } = useAction({
    title,
    run: (returnVms: boolean) =>
      api('POST', '/hosts/{id}/actions/exit-maintenance', {
        params: { id: host.id },
        query: { returnVms },
      }),
    refresh: [['hosts'], ['tasks']],
  })
  const exit = (returnVms: boolean) => {
    mutate(returnVms)
    onClose()
  }
  if (!isFetchedAfterMount) return null
  if (data?.evacuated?.some(({ reason }) => reason === null))
    return <ExitMaintenanceDialog host={host} evacuated={data.evacuated} onClose={onClose} onExit={exit} />
  const footer = (
    <>
      <Button onClick={onClose}>Cancel</Button>
      <Button variant="primary" onClick={() => exit(false)}>
        Exit maintenance mode
      </Button>
    </>
  )
  return (
    <Modal
      open
      size="sm"
      title={`${title}?`}
      description="Virtual machines can run on it again."
      footer={footer}
      onClose={onClose}
    />
  )
}
