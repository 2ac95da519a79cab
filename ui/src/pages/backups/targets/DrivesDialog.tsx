import { useState } from 'react'
import type { BackupDrive, BackupTarget } from '../../../../../mgmt/api-types.ts'
import { BACKUP_KEYS } from '../../../api/backup-queries.ts'
import { api } from '../../../api/client.ts'
import { Ago } from '../../../components/Ago.tsx'
import { FormError } from '../../../components/FormError.tsx'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Modal } from '../../../ui/Modal.tsx'
import { Section } from '../FormDialog.tsx'
import { DrivePicker } from './DrivePicker.tsx'
import { finished } from './finished.ts'

/** The USB drives of a target. */
export function DrivesDialog({ target: { id, name, state }, onClose }: { target: BackupTarget; onClose: () => void }) {
  const { drives = [], hostId } = state
  const [chosen, setChosen] = useState<BackupDrive | null>(null)
  const common = { quiet: true, refresh: [...BACKUP_KEYS, ['usb-drives']] }
  const add = useAction<BackupDrive>({
    ...common,
    title: 'Add the drive',
    run: async body => finished((await api('POST', '/backup-targets/{id}/drives', { params: { id }, body })).taskId),
    onSuccess: () => setChosen(null),
  })
  const remove = useAction<string>({
    title: 'Remove the drive',
    refresh: common.refresh,
    run: drive => api('DELETE', '/backup-targets/{id}/drives/{drive}', { params: { id, drive } }),
  })
  const askToRemove = async (drive: BackupDrive) => {
    const message = 'Its backups stay on it, and you can add it again.'
    if (await confirm({ title: `Remove ${drive.name}?`, message, action: 'Remove' })) remove.mutate(drive.id)
  }
  const footer = (
    <>
      <Button onClick={onClose}>Done</Button>
      <Button
        variant="primary"
        busy={add.isPending}
        disabledReason={chosen?.name.trim() ? null : 'Select or format a drive, and name it'}
        onClick={() => chosen && add.mutate(chosen)}
      >
        Add drive
      </Button>
    </>
  )
  return (
    <Modal
      open
      title={`USB drives of ${name}`}
      description="Backups go to the drive that is plugged in."
      footer={footer}
      onClose={onClose}
    >
      <div className="flex flex-col gap-4">
        <ul aria-label="Drives in the rotation">
          {drives.map(drive => (
            <li key={drive.id} className="flex items-center gap-3 py-1">
              <span className="min-w-0 flex-1 font-medium wrap-anywhere">{drive.name}</span>
              <span className="text-ink-2">
                {drive.isInUse ? (
                  'In use'
                ) : drive.lastUsedAt ? (
                  <>
                    Last used <Ago at={drive.lastUsedAt} />
                  </>
                ) : (
                  'Not used yet'
                )}
              </span>
              <Button
                size="sm"
                disabledReason={drive.isInUse ? 'Eject it first' : null}
                onClick={() => void askToRemove(drive)}
              >
                Remove…
              </Button>
            </li>
          ))}
        </ul>
        <Section title="Another drive">
          {hostId && (
            <DrivePicker
              hostId={hostId}
              value={chosen}
              suggestedName={`Drive ${drives.length + 1}`}
              onChange={setChosen}
            />
          )}
          <FormError error={add.error} />
        </Section>
      </div>
    </Modal>
  )
}
