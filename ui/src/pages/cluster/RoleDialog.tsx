import { useState } from 'react'
import { api } from '../../api/client.ts'
import type { ClusterMember } from '../../api/types.ts'
import { FormError } from '../../components/FormError.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Modal } from '../../ui/Modal.tsx'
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
    <Modal
      open
      onClose={onClose}
      title={`Change the role of ${member.name}`}
      description={
        member.role === 'witness'
          ? 'A compute host needs access to the shared pools and VM networks of the cluster.'
          : 'Only a host without virtual machines, volumes and local images can become a witness.'
      }
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button
            variant="primary"
            busy={change.isPending}
            disabledReason={role === member.role ? 'Choose another role' : null}
            onClick={() => change.mutate()}
          >
            Change role
          </Button>
        </>
      }
    >
      <div className="flex flex-col gap-4">
        <RoleField value={role} onChange={setRole} />
        <FormError error={change.error} />
      </div>
    </Modal>
  )
}
