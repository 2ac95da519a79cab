import { CircleCheck, Pause, Play, RotateCw, X } from 'lucide-react'
import { formatDuration } from '../../../../../automation/commands/text.ts'
import { taskShare } from '../../../api/task-state.ts'
import { CopyText } from '../../../ui/CopyText.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { ProgressBar } from '../../../ui/ProgressBar.tsx'
import { formatBytes, formatRate } from '../../../util/units.ts'
import { secondsLeft, type UploadItem } from './upload-items.ts'
import { cancelUpload, dismissUpload, pauseUpload, resumeUpload } from './uploader.ts'

function statusText(item: UploadItem): string {
  const { file, sent, rate } = item
  switch (item.phase) {
    case 'queued':
      return 'Waiting'
    case 'waiting':
      return 'No connection, retrying…'
    case 'paused':
      return `Paused at ${formatBytes(sent)} of ${formatBytes(file.size)}`
    case 'verifying':
      return item.task?.log.at(-1)?.message ?? 'Uploaded; checking…'
    case 'done':
      return `Ready, ${formatBytes(file.size)}`
    case 'failed':
      return item.problem?.message ?? 'Failed'
    case 'sending': {
      const left = secondsLeft(item)
      return [
        `${formatBytes(sent)} of ${formatBytes(file.size)}`,
        rate !== null && formatRate(rate),
        left !== null && `${formatDuration(Math.ceil(left))} left`,
      ]
        .filter(Boolean)
        .join(' · ')
    }
  }
}

/** An upload with its progress and actions. */
export function UploadRow({ item }: { item: UploadItem }) {
  const { key, name, phase } = item
  const running = phase === 'queued' || phase === 'sending' || phase === 'waiting'
  return (
    <li className="flex items-center gap-3 border-b px-4 py-2 last:border-b-0">
      <div className="min-w-0 flex-1">
        <div className="flex flex-wrap items-baseline justify-between gap-x-3">
          <span className="truncate font-medium">{name}</span>
          <span
            role={phase === 'failed' ? 'alert' : undefined}
            className={phase === 'failed' ? 'text-xs text-bad' : 'num text-xs text-ink-2'}
          >
            {statusText(item)}
          </span>
        </div>
        {item.problem?.requestId && (
          <p className="text-xs text-ink-3">
            Request <CopyText text={item.problem.requestId} label="request ID" />
          </p>
        )}
        {phase !== 'done' && (
          <ProgressBar
            label={`Upload of ${name}`}
            value={phase === 'verifying' ? item.task && taskShare(item.task) : item.sent / Math.max(1, item.file.size)}
            tone={phase === 'failed' ? 'bad' : 'accent'}
            className="mt-1.5"
          />
        )}
      </div>
      {phase === 'done' && <CircleCheck aria-hidden className="size-4 text-ok" />}
      {running && <IconButton size="sm" label={`Pause ${name}`} icon={<Pause />} onClick={() => pauseUpload(key)} />}
      {(phase === 'paused' || (phase === 'failed' && !item.problem?.isFinal)) && (
        <IconButton
          size="sm"
          label={phase === 'failed' ? `Try ${name} again` : `Resume ${name}`}
          icon={phase === 'failed' ? <RotateCw /> : <Play />}
          onClick={() => resumeUpload(key)}
        />
      )}
      {phase === 'done' ? (
        <IconButton size="sm" label={`Dismiss ${name}`} icon={<X />} onClick={() => dismissUpload(key)} />
      ) : (
        <IconButton size="sm" label={`Cancel ${name}`} icon={<X />} onClick={() => void cancelUpload(key)} />
      )}
    </li>
  )
}
