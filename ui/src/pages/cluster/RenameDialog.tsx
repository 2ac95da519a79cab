import { type FormEvent, useId, useState } from 'react'
import { api } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import type { Cluster } from '../../api/types.ts'
import { FormError } from '../../components/FormError.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { nameProblem } from '../names.ts'

export function RenameDialog({ cluster, onClose }: { cluster: Cluster; onClose: () => void }) {
  const formId = useId()
  const [name, setName] = useState(cluster.name)
  const rename = useAction({
    title: 'Rename the cluster',
    quiet: true,
    run: () => api('PATCH', '/cluster', { body: { name } }),
    refresh: [['members']],
    onSuccess: onClose,
  })
  const problem = nameProblem(name, new Set(), 'cluster')
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (problem === undefined) rename.mutate()
  }
  return (
    <Modal
      open
      size="sm"
      onClose={onClose}
      title="Rename the cluster"
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button
            type="submit"
            form={formId}
            variant="primary"
            busy={rename.isPending}
            disabledReason={problem ?? (name === cluster.name ? 'No changes to save' : null)}
          >
            Save
          </Button>
        </>
      }
    >
      <form id={formId} onSubmit={submit} className="flex flex-col gap-4">
        <Field label="Name" error={problem ?? fieldErrors(rename.error).name}>
          <Input value={name} onChange={event => setName(event.target.value)} />
        </Field>
        <FormError error={rename.error} />
      </form>
    </Modal>
  )
}
