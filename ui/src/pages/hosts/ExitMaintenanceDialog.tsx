import { useState } from 'react'
import type { Host, HostMaintenancePreview } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { Names } from '../../plan/PlanView.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { plural } from '../../util/units.ts'

export type Evacuated = NonNullable<HostMaintenancePreview['evacuated']>

type Props = {
  host: Host
  evacuated: Evacuated
  onClose: () => void
  onExit: (returnVms: boolean) => void
}

/** Asks whether the evacuated VMs return to a host that exits maintenance mode. */
export function ExitMaintenanceDialog({ host, evacuated, onClose, onExit }: Props) {
  const [wantsReturn, setReturn] = useState(true)
  const returning = evacuated.filter(({ reason }) => reason === null)
  const staying = evacuated.filter(({ reason }) => reason !== null)
  return (
    <FormDialog
      requests={() =>
        api('POST', '/hosts/{id}/actions/exit-maintenance', {
          params: { id: host.id },
          query: { returnVms: wantsReturn },
        })
      }
      onClose={onClose}
      title={`Exit maintenance mode on ${host.name}?`}
      description="Virtual machines that were shut down for the maintenance start again."
      action="Exit maintenance mode"
      onSubmit={() => onExit(wantsReturn)}
    >
      <Checkbox
        checked={wantsReturn}
        onChange={setReturn}
        label="Migrate evacuated VMs back"
        hint={`${plural(returning.length, 'VM')}. Running VMs are live migrated; none is shut down.`}
      />
      {wantsReturn && <Names items={returning} />}
      {wantsReturn && staying.length > 0 && (
        <Notice tone="info">
          <ul aria-label="VMs that do not return" className="flex flex-col gap-1">
            {staying.map(({ id, name, hostName, reason }) => (
              <li key={id}>
                <span className="font-medium text-ink">{`${name} stays on ${hostName}.`}</span> {reason}
              </li>
            ))}
          </ul>
        </Notice>
      )}
    </FormDialog>
  )
}
