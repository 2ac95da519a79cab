import { Power, RotateCcw } from 'lucide-react'
import type { HostAction } from '../../../../mgmt/src/host/overview/host.schema.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import type { Host } from '../../api/types.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { HOST_QUESTIONS, vmsWarning } from './host-state.ts'

/** Reboot and power off, confirmed with the host's name. */
export function HostPower({ host }: { host: Host }) {
  const denied = useDenied('hosts:power')
  const act = useAction<HostAction>({
    title: action => `${HOST_QUESTIONS[action].title} ${host.name}`,
    run: action =>
      api('POST', `/hosts/{id}/actions/${action}`, { params: { id: host.id }, body: { confirmName: host.name } }),
    refresh: [['hosts'], ['tasks']],
  })
  const askToConfirm = async (action: HostAction) => {
    const { title, action: verb, after } = HOST_QUESTIONS[action]
    const message = `${vmsWarning(host.state.vms.running)} ${after}`
    const sure = await confirm({ title: `${title} ${host.name}?`, message, action: verb, typeName: host.name })
    if (sure) act.mutate(action)
  }
  const offline = host.state.status === 'online' ? null : 'The host is not online.'
  const blocked = denied ?? offline
  return (
    <>
      <Button
        icon={<RotateCcw />}
        disabledReason={blocked}
        busy={act.isPending}
        onClick={() => void askToConfirm('reboot')}
      >
        Reboot
      </Button>
      <Button
        variant="danger-ghost"
        icon={<Power />}
        disabledReason={blocked}
        busy={act.isPending}
        onClick={() => void askToConfirm('power-off')}
      >
        Power off
      </Button>
    </>
  )
}
