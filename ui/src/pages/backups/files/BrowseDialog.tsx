import { useQuery } from '@tanstack/react-query'
import { useEffect, useState } from 'react'
import type { Backup, BackupFileSystem, FileRestore } from '../../../../../mgmt/api-types.ts'
import { paramsOf } from '../../../api/backup-queries.ts'
import { api } from '../../../api/client.ts'
import { toFailure } from '../../../api/errors.ts'
import { queries } from '../../../api/queries.ts'
import { read } from '../../../api/query.ts'
import { isOpen } from '../../../api/task-state.ts'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { EmptyState } from '../../../ui/EmptyState.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Modal } from '../../../ui/Modal.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Spinner } from '../../../ui/Spinner.tsx'
import { formatDateTime } from '../../../util/time.ts'
import { formatBytes } from '../../../util/units.ts'
import { FolderView } from './FolderView.tsx'

/** Notices that the host has closed an idle backup; asking does not keep it open. */
const CHECK_MS = 15_000

const optionOf = ({ id, name, label, type, sizeBytes }: BackupFileSystem) => ({
  value: id,
  label: `${name}${label && `: ${label}`} (${type}, ${formatBytes(sizeBytes)})`,
})

function FileSystems({ restore: { id, fileSystems } }: { restore: FileRestore }) {
  const [chosenId, setChosenId] = useState<string>()
  const [largest] = fileSystems.filter(({ problem }) => problem === null).sort((a, b) => b.sizeBytes - a.sizeBytes)
  const chosen = fileSystems.find(each => each.id === chosenId) ?? largest ?? fileSystems[0]
  if (chosen === undefined)
    return <EmptyState title="No file systems">The disks in this backup are blank, or of an unknown format.</EmptyState>
  return (
    <div className="flex flex-col gap-3">
      <Field label="File system">
        <Select options={fileSystems.map(optionOf)} value={chosen.id} onChange={setChosenId} />
      </Field>
      {chosen.problem === null ? (
        <FolderView key={chosen.id} restoreId={id} fileSystem={chosen.id} />
      ) : (
        <Notice tone="warn" title="This file system cannot be browsed">
          {chosen.problem} Restore the backup as a new VM, and copy the files from there.
        </Notice>
      )}
    </div>
  )
}

/** Opens a backup, and closes it with the dialog. */
export function BrowseDialog({ backup, onClose }: { backup: Backup; onClose: () => void }) {
  const open = useAction({
    title: 'Open the backup',
    quiet: true,
    run: () => api('POST', '/backup-targets/{id}/backups/{backupId}/actions/browse', { params: paramsOf(backup) }),
  })
  const { mutate } = open
  useEffect(() => mutate(), [mutate])
  const { taskId = '', resourceId: id = '' } = open.data ?? {}
  const task = useQuery({
    ...queries.task(taskId),
    enabled: taskId !== '',
    refetchInterval: ({ state }) => (state.data && !isOpen(state.data) ? false : 1000),
  }).data
  const restore = useQuery({
    ...read(['file-restores', id], '/file-restores/{id}', { params: { id } }),
    enabled: task?.status === 'succeeded',
    refetchInterval: ({ state }) => (state.error ? false : CHECK_MS),
  })
  const close = () => {
    // It may have ended already, and otherwise does when it is idle.
    if (id !== '') api('DELETE', '/file-restores/{id}', { params: { id } }).catch(() => {})
    onClose()
  }

  const error = open.error ?? restore.error
  const hasFailed = task !== undefined && !isOpen(task) && task.status !== 'succeeded'
  const problem = error ? toFailure(error).message : hasFailed && (task.error?.message ?? 'The task was cancelled.')
  const description = `Backup of ${formatDateTime(backup.time)}`
  return (
    <Modal open size="lg" title={`Files of ${backup.vmName}`} description={description} onClose={close}>
      {problem ? (
        <Notice tone="bad" title={problem} actions={<Button onClick={() => mutate()}>Open again</Button>} />
      ) : restore.data ? (
        <FileSystems key={id} restore={restore.data} />
      ) : (
        <p role="status" className="flex items-center justify-center gap-2 py-14 text-ink-2">
          <Spinner />
          {task?.log.at(-1)?.message ?? 'Opening the backup'}
        </p>
      )}
    </Modal>
  )
}
