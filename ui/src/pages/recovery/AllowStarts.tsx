import type { Vm } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'

/** The way out for a VM that a failover to another site has locked. */
export function AllowStarts({ vm: { id, name } }: { vm: Vm }) {
  const denied = useDenied('backups:write')
  const title = `Allow starts of ${name}`
  const run = () => api('POST', '/vms/{id}/actions/allow-starts', { params: { id } })
  const allow = useAction({ title, run, refresh: [['vms']] })
  const ask = async () => {
    const message =
      'Make sure that it is off at the other site: both VMs have the same MAC and IP addresses. This one lacks whatever was written there. Adapters that the failover has disconnected are connected again.'
    if (await confirm({ title: `${title}?`, message, action: 'Allow starts', typeName: name })) allow.mutate()
  }
  return (
    <Button size="sm" busy={allow.isPending} disabledReason={denied} onClick={() => void ask()}>
      Allow starts…
    </Button>
  )
}
