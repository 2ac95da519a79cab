import { keepPreviousData, useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { DeletedItem, DeletedItemRestore } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { toFailure } from '../../api/errors.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { Differences, DRY_RUN, PAUSE_MS } from '../backups/RestorePreview.tsx'
import { useSettled } from '../vms/create/useSettled.ts'

const DESCRIPTIONS: Record<DeletedItem['config']['type'], string> = {
  vm: 'It comes back switched off, with its disks, snapshots and protections.',
  disk: 'It is attached to its VM again.',
  volume: 'It comes back as a volume that is not attached.',
  restore:
    'The VM gets the disks and settings that it had before its restore. The current ones go into the recycle bin.',
}

/** Shows what the service says would differ, or why it would refuse, before something comes back. */
export function RestoreDeleted({ item, onClose }: { item: DeletedItem; onClose: () => void }) {
  const { type } = item.config
  const [name, setName] = useState(item.name)
  const [newAddresses, setNewAddresses] = useState(false)
  const body: DeletedItemRestore = { ...(name !== item.name && { name }), ...(newAddresses && { newAddresses }) }
  const params = { id: item.id }
  const asked = useSettled(JSON.stringify(body), PAUSE_MS)
  const preview = useQuery({
    queryKey: ['undo-preview', item.id, asked],
    queryFn: () =>
      api('POST', '/deleted-items/{id}/actions/restore', { params, query: DRY_RUN, body: JSON.parse(asked) }),
    placeholderData: keepPreviousData,
    refetchOnWindowFocus: false,
    retry: false,
    gcTime: 0,
  })
  const restore = useAction({
    title: `Restore ${item.name}`,
    quiet: true,
    run: () => api('POST', '/deleted-items/{id}/actions/restore', { params, body }),
    done: `Restoring ${name}`,
    refresh: [['deleted-items'], ['vms'], ['volumes'], ['tasks']],
    onSuccess: onClose,
  })
  const refusal = preview.error ? toFailure(preview.error) : undefined
  const isOfName = refusal?.code === 'name_taken'
  const differences = preview.data && 'differences' in preview.data ? preview.data.differences : []
  return (
    <FormDialog
      size="sm"
      title={type === 'restore' ? `Undo the restore of ${item.name}` : `Restore ${item.name}`}
      description={DESCRIPTIONS[type]}
      action={type === 'restore' ? 'Undo restore' : 'Restore'}
      reason={name === '' ? 'Enter a name first' : null}
      submit={restore}
      onClose={onClose}
    >
      {type !== 'restore' && (
        <Field label="Name" error={isOfName ? refusal.message : undefined}>
          <Input value={name} onChange={event => setName(event.target.value.trim())} />
        </Field>
      )}
      {refusal && !isOfName && !restore.error && <Notice tone="warn" title={refusal.message} />}
      {(newAddresses || refusal?.details?.field === 'newAddresses') && (
        <Checkbox label="Use new addresses where its own are taken" checked={newAddresses} onChange={setNewAddresses} />
      )}
      {!refusal && differences.length > 0 && (
        <Notice tone="info" title="What differs">
          <Differences lines={differences} />
        </Notice>
      )}
    </FormDialog>
  )
}
