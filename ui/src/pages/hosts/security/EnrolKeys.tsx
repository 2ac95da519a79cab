import type { Host, HostSecurity } from '../../../../../mgmt/api-types.ts'
import { whyNotEnrol } from '../../../../../mgmt/src/host/security/security.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'

const WARNING =
  'From the next boot on, the firmware boots only software signed with this system’s keys: no other operating systems, and no option ROMs signed only by the card’s manufacturer. Volumes that the TPM unlocks ask for the recovery key once. To undo this, clear the keys in the firmware setup.'
const UNCHECKED =
  'This host has no TPM event log, so its option ROMs could not be checked. If the controller of its boot disk needs one, it will not boot.'

/** Enrols Secure Boot keys while the firmware is in setup mode. */
export function EnrolKeys({ host, security }: { host: Host; security: HostSecurity }) {
  const denied = useDenied('settings:write')
  const enrol = useAction({
    title: 'Enroll the keys of this system',
    run: () =>
      api('POST', '/hosts/{id}/security/actions/enrol-keys', {
        params: { id: host.id },
        body: { confirmName: host.name },
      }),
    done: 'Keys enrolled',
    refresh: [['hosts', 'one', host.id, 'security']],
  })
  const askToConfirm = async () => {
    const title = `Enroll the keys on ${host.name}?`
    const message = security.optionRoms ? WARNING : `${WARNING} ${UNCHECKED}`
    if (await confirm({ title, message, action: 'Enroll', typeName: host.name })) enrol.mutate()
  }
  return (
    <div>
      <Button
        disabledReason={denied ?? whyNotEnrol(security)}
        busy={enrol.isPending}
        onClick={() => void askToConfirm()}
      >
        Enroll the keys of this system
      </Button>
    </div>
  )
}
