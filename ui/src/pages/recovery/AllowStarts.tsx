import type { Vm } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Button } from '../../ui/Button.tsx'
import { FAILOVER_KEY } from './plan-queries.ts'

/** The way out for a VM that a failover to another site has locked. */
export function AllowStarts({ vm: { id, name } }: { vm: Vm }) {
  const denied = useDenied('backups:write')
  const title = `Allow starts of ${name}`
  const run = () => api('POST', '/vms/{id}/actions/allow-starts', { params: { id } })
  const allow = useAction({ title, run, refresh: [['vms'], FAILOVER_KEY] })
  const ask = async () => {
    const message =
      'The VM at the other site is locked and disconnected, and the adapters of this one are connected again. It lacks whatever was written there. If that site is not responding, make sure that its VM is off: both have the same MAC and IP addresses.'
    if (await confirm({ title: `${title}?`, message, action: 'Allow starts', typeName: name })) allow.mutate()
  }
  return (
    <Button size="sm" busy={allow.isPending} disabledReason={denied} onClick={() => void ask()}>
      Allow starts…
    </Button>
  )
}
