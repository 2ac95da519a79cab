import { useState } from 'react'
import type { Backup } from '../../../../mgmt/api-types.ts'
import { BACKUP_KEYS, paramsOf } from '../../api/backup-queries.ts'
import { api } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { formatDateTime } from '../../util/time.ts'

type Props = { backup: Backup; onClose: () => void }

function PutOnHold({ backup, onClose }: Props) {
  const [reason, setReason] = useState('')
  const title = `Hold the backup of ${formatDateTime(backup.time)}`
  const hold = useAction({
    title,
    quiet: true,
    run: () =>
      api('POST', '/backup-targets/{id}/backups/{backupId}/actions/hold', {
        params: paramsOf(backup),
        body: { reason },
      }),
    refresh: BACKUP_KEYS,
    onSuccess: onClose,
  })
  return (
    <FormDialog
      title={title}
      description="It does not expire and cannot be deleted from this target until you release the hold."
      action="Hold"
      submit={hold}
      onClose={onClose}
    >
      <Field label="Reason" hint="Optional.">
        <Input value={reason} maxLength={200} onChange={event => setReason(event.target.value)} />
      </Field>
    </FormDialog>
  )
}

function ReleaseHold({ backup, hold, onClose }: Props & { hold: NonNullable<Backup['hold']> }) {
  const title = `Release the hold on the backup of ${formatDateTime(backup.time)}`
  const release = useAction({
    title,
    quiet: true,
    run: () =>
      api('POST', '/backup-targets/{id}/backups/{backupId}/actions/release-hold', { params: paramsOf(backup) }),
    refresh: BACKUP_KEYS,
    onSuccess: onClose,
  })
  return (
    <FormDialog
      title={title}
      description="If it has expired meanwhile, the next maintenance deletes it."
      action="Release"
      submit={release}
      onClose={onClose}
    >
      <p className="break-words">
        Held by {hold.by} since {formatDateTime(hold.at)}
        {hold.reason && `: ${hold.reason}`}
      </p>
    </FormDialog>
  )
}

export const HoldDialog = (props: Props) =>
  props.backup.hold ? <ReleaseHold {...props} hold={props.backup.hold} /> : <PutOnHold {...props} />
