import { Ellipsis } from 'lucide-react'
import { useState } from 'react'
import type { Replication } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { IconButton } from '../../../ui/IconButton.tsx'
import { Menu, MenuItem } from '../../../ui/Menu.tsx'
import { EditReplication } from './EditReplication.tsx'
import { REPLICATION_KEYS as refresh } from './replication-queries.ts'

export function ReplicationActions({ replication }: { replication: Replication }) {
  const { id, name, config } = replication
  const params = { id }
  const denied = useDenied('backups:write')
  const [isEditing, setEditing] = useState(false)
  const toggleLabel = config.enabled ? 'Pause' : 'Resume'
  const run = useAction({
    title: `Replicate ${name}`,
    run: () => api('POST', '/replications/{id}/actions/run', { params }),
    refresh,
  })
  const toggle = useAction({
    title: `${toggleLabel} the replication of ${name}`,
    run: () => api('PATCH', '/replications/{id}', { params, body: { enabled: !config.enabled }, ifMatch: '*' }),
    refresh,
  })
  const title = `Delete the replication of ${name}`
  const remove = useAction({ title, run: () => api('DELETE', '/replications/{id}', { params, ifMatch: '*' }), refresh })
  const askToRemove = async () => {
    const standby = config.siteId
      ? 'The other site keeps the standby VM for a time of its choice, and raises an alert.'
      : 'Its standby VM is deleted too, unless that is paused, in a recovery plan, or being tested.'
    const message = `${standby} The VM itself is not affected.`
    if (await confirm({ title: `${title}?`, message, action: 'Delete', typeName: name })) remove.mutate()
  }
  return (
    <span className="flex justify-end">
      <Menu trigger={<IconButton size="sm" label={`Actions for the replication of ${name}`} icon={<Ellipsis />} />}>
        <MenuItem disabledReason={denied} onSelect={run.mutate}>
          Replicate now
        </MenuItem>
        <MenuItem disabledReason={denied} onSelect={toggle.mutate}>
          {toggleLabel}
        </MenuItem>
        <MenuItem disabledReason={denied} onSelect={() => setEditing(true)}>
          Edit…
        </MenuItem>
        <MenuItem danger disabledReason={denied} onSelect={() => void askToRemove()}>
          Delete…
        </MenuItem>
      </Menu>
      {isEditing && <EditReplication replication={replication} onClose={() => setEditing(false)} />}
    </span>
  )
}
