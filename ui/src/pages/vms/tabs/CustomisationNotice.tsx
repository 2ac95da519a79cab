import type { Vm } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import type { Tagged } from '../../../api/client.ts'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { vmApi } from '../vm-api.ts'

/** Explains that a clone is disconnected until it has its own identity. */
export function CustomisationNotice({ vm }: { vm: Tagged<Vm> }) {
  const denied = useDenied('vms:write')
  const connect = useAction({
    title: `Connect ${vm.name}`,
    run: () => vmApi.update(vm.id, { customisation: null }, '*'),
    done: `${vm.name} is connected with the identity of its source VM`,
    refresh: [['vms']],
  })
  if (vm.config.customisation === undefined) return null
  return (
    <Notice tone="info" title="This clone does not have its own identity yet">
      <div className="flex flex-col items-start gap-2">
        <span>
          The guest agent sets its host name, machine ID and SSH host keys on first start, then reboots the guest. Its
          network adapters are disconnected until then.
        </span>
        <Button size="sm" disabledReason={denied} busy={connect.isPending} onClick={() => connect.mutate()}>
          Connect with the identity of the source VM
        </Button>
      </div>
    </Notice>
  )
}
