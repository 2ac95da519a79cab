import { useState } from 'react'
import type { ClusterMember } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { RoleField } from './RoleField.tsx'

/** Turns an empty host into a witness, or a witness into a host that runs VMs. */
export function RoleDialog({ member, onClose }: { member: ClusterMember; onClose: () => void }) {
  const [role, setRole] = useState(member.role)
  const change = useAction({
    title: `Change the role of ${member.name}`,
    quiet: true,
    run: () => api('PATCH', '/cluster/members/{id}', { params: { id: member.id }, body: { role } }),
    done: `The role of ${member.name} was changed`,
    refresh: [['members'], ['hosts'], ['pools'], ['networks']],
    onSuccess: onClose,
  })
  return (
    <FormDialog
      onClose={onClose}
      title={`Change the role of ${member.name}`}
      description={
        member.role === 'witness'
          ? 'A compute host needs access to the shared pools and VM networks of the cluster.'
          : 'Only a host without virtual machines, volumes and local images can become a witness.'
      }
      action="Change role"
      reason={role === member.role ? 'Choose another role' : null}
      submit={change}
    >
      <RoleField value={role} onChange={setRole} />
    </FormDialog>
  )
}
