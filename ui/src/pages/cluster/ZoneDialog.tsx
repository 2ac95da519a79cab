import { useId } from 'react'
import type { Cluster, ClusterMember } from '../../../../mgmt/api-types.ts'
import { zonesOf } from '../../../../mgmt/src/cluster/zones/zone.rules.ts'
import { api, getTagged } from '../../api/client.ts'
import { taggedEntry } from '../../api/current.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'

type Props = { cluster: Cluster; member: ClusterMember; onClose: () => void }

/** Puts a host into a zone, or takes it out. */
export function ZoneDialog({ cluster, member, onClose }: Props) {
  const listId = useId()
  const form = useForm({
    resource: member,
    read: () => getTagged('/cluster').then(now => taggedEntry(now, now.members, member)),
    toDraft: ({ zone }) => ({ zone: zone ?? '' }),
    save: ({ zone }, { ifMatch }) =>
      api('PATCH', '/cluster/members/{id}', {
        params: { id: member.id },
        body: { zone: zone.trim().replaceAll(/\s+/g, '-') || null },
        ifMatch,
      }),
    refresh: [['members']],
    onSuccess: onClose,
  })
  return (
    <FormDialog
      onClose={onClose}
      title={`Set the zone of ${member.name}`}
      description={
        member.role === 'witness'
          ? 'A witness belongs in a third location, where it needs no zone. Only give it one if it fails together with other hosts.'
          : 'A zone is a room or site whose hosts can fail together. The cluster spreads its votes across zones, and reserves capacity for the loss of one.'
      }
      action="Save"
      reason={null}
      submit={form}
    >
      <Field
        label="Zone"
        hint="An existing or a new one, such as room-a. Leave it empty for none."
        error={form.errors.zone}
      >
        <Input list={listId} maxLength={63} {...form.text('zone')} />
      </Field>
      <datalist id={listId}>
        {zonesOf(cluster.members).map(name => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </FormDialog>
  )
}
