import type { Vm } from '../../../../../mgmt/api-types.ts'
import type { Tagged } from '../../../api/client.ts'
import { CloudInitCard } from '../cloud-init/CloudInitCard.tsx'
import { GuestCard } from '../guest/GuestCard.tsx'

/** The system inside the VM. */
export function GuestTab({ vm }: { vm: Tagged<Vm> }) {
  return (
    <div className="flex flex-col gap-4 p-5">
      <GuestCard vm={vm} />
      <CloudInitCard vm={vm} />
    </div>
  )
}
