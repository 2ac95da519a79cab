import { useId, useState } from 'react'
import type { Cluster, ClusterMember } from '../../../../mgmt/api-types.ts'
import { zonesOf } from '../../../../mgmt/src/cluster/zones/zone.rules.ts'
import { api } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'

type Props = { cluster: Cluster; member: ClusterMember; onClose: () => void }

/** Puts a host into a zone, or takes it out. */
export function ZoneDialog({ cluster, member, onClose }: Props) {
  const [typed, setTyped] = useState(member.zone ?? '')
  const listId = useId()
  const zone = typed.trim().replaceAll(/\s+/g, '-') || null
  const title = `Set the zone of ${member.name}`
  const save = useAction({
    title,
    quiet: true,
    run: () => api('PATCH', '/cluster/members/{id}', { params: { id: member.id }, body: { zone } }),
    refresh: [['members']],
    onSuccess: onClose,
  })
  return (
    <FormDialog
      onClose={onClose}
      title={title}
      description={
        member.role === 'witness'
          ? 'A witness belongs in a third location, where it needs no zone. Only give it one if it fails together with other hosts.'
          : 'A zone is a room or site whose hosts can fail together. The cluster spreads its votes across zones, and reserves capacity for the loss of one.'
      }
      action="Save"
      reason={null}
      submit={save}
    >
      <Field
        label="Zone"
        hint="An existing or a new one, such as room-a. Leave it empty for none."
        error={fieldErrors(save.error).zone}
      >
        <Input value={typed} list={listId} maxLength={63} onChange={event => setTyped(event.target.value)} />
      </Field>
      <datalist id={listId}>
        {zonesOf(cluster.members).map(name => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </FormDialog>
  )
}
