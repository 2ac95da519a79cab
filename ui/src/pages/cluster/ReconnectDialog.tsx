import { useState } from 'react'
import type { ClusterMember } from '../../../../mgmt/api-types.ts'
import { ipv4In } from '../../../../mgmt/src/cluster/quorum/quorum.rules.ts'
import { api } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'

/** Tells this host where to find a member that has moved. */
export function ReconnectDialog({ member: { id, name }, onClose }: { member: ClusterMember; onClose: () => void }) {
  const [address, setAddress] = useState('')
  const reconnect = useAction({
    title: `Reconnect ${name}`,
    quiet: true,
    run: () => api('POST', '/cluster/members/{id}/actions/reconnect', { params: { id }, body: { address } }),
    refresh: [['members'], ['hosts']],
    onSuccess: onClose,
  })
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title={`Reconnect ${name}`}
      description={`If ${name} has moved, enter the address that its console shows. This does not change its settings.`}
      action="Reconnect"
      reason={ipv4In(address) === undefined ? 'Enter an IPv4 address' : null}
      submit={reconnect}
    >
      <Field label="New address">
        <Input value={address} onChange={event => setAddress(event.target.value)} />
      </Field>
    </FormDialog>
  )
}
