import { useQuery } from '@tanstack/react-query'
import { RotateCw, X } from 'lucide-react'
import type { Task, Upload } from '../../../../../mgmt/api-types.ts'
import { queries } from '../../../api/queries.ts'
import { taskShare } from '../../../api/task-state.ts'
import { useAction } from '../../../components/useAction.ts'
import { IconButton } from '../../../ui/IconButton.tsx'
import { ProgressBar } from '../../../ui/ProgressBar.tsx'
import { formatBytes } from '../../../util/units.ts'
import { imageApi } from '../image-api.ts'

function statusOf({ offset, sizeBytes }: Upload, task: Task | undefined): string {
  const total = sizeBytes > 0 ? ` of ${formatBytes(sizeBytes)}` : ''
  if (task === undefined) return `Interrupted at ${formatBytes(offset)}${total}`
  const isComing = offset < sizeBytes || sizeBytes === 0
  const done = task.progress?.done ?? offset
  return isComing ? `${formatBytes(done)}${total}` : (task.log.at(-1)?.message ?? 'Checking…')
}

/** A file that the host downloads, requested by any user. */
export function DownloadRow({ upload }: { upload: Upload & { download: NonNullable<Upload['download']> } }) {
  const { id, name, download } = upload
  const { from, taskId } = download
  const task = useQuery({ ...queries.task(taskId ?? ''), enabled: taskId !== null }).data
  const running = taskId === null ? undefined : task
  const refresh = [['uploads'], ['tasks']]
  const resume = useAction({ title: `Resume ${name}`, run: () => imageApi.resume(id), refresh })
  const cancel = useAction({ title: `Cancel ${name}`, run: () => imageApi.cancelDownload(upload), refresh })
  return (
    <li className="flex items-center gap-3 border-b px-4 py-2 last:border-b-0">
      <div className="min-w-0 flex-1">
        <div className="flex flex-wrap items-baseline justify-between gap-x-3">
          <span className="truncate font-medium" title={from}>
            {name}
          </span>
          <span className="num text-xs text-ink-2">{statusOf(upload, running)}</span>
        </div>
        <ProgressBar
          label={`Download of ${name}`}
          value={running ? taskShare(running) : upload.offset / Math.max(1, upload.sizeBytes)}
          className="mt-1.5"
        />
      </div>
      {taskId === null && (
        <IconButton size="sm" label={`Resume ${name}`} icon={<RotateCw />} onClick={() => resume.mutate()} />
      )}
      <IconButton size="sm" label={`Cancel ${name}`} icon={<X />} onClick={() => cancel.mutate()} />
    </li>
  )
}
