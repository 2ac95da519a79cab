import { useQuery } from '@tanstack/react-query'
import { useEffect, useRef } from 'react'
import { queries } from '../../../api/queries.ts'
import { isOpen, taskShare } from '../../../api/task-state.ts'
import { ButtonLink, TextLink, useNavigateTo } from '../../../components/Link.tsx'
import { TaskReference } from '../../../components/TaskRow.tsx'
import { followedTaskStore } from '../../../stores/panels.ts'
import { Button } from '../../../ui/Button.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { ProgressBar } from '../../../ui/ProgressBar.tsx'
import { paths } from '../../../util/paths.ts'

/** Polled as well, in case the event stream is interrupted. */
const POLL_MS = 1500

type Props = {
  taskId: string
  vmId: string | undefined
  start: boolean
  name: string
  downloads: boolean
  onBack: () => void
}

/** Follows the creation of the VM, then opens its console (when it is started) or its summary. */
export function CreateProgress({ taskId, vmId, start, name, downloads, onBack }: Props) {
  const go = useNavigateTo()
  // The button that had the focus was removed with the form.
  const heading = useRef<HTMLHeadingElement>(null)
  useEffect(() => heading.current?.focus(), [])
  const task = useQuery({
    ...queries.task(taskId),
    refetchInterval: query => (query.state.data && !isOpen(query.state.data) ? false : POLL_MS),
  }).data
  const target = vmId ?? task?.targets.find(ref => ref.kind === 'vms')?.id
  useEffect(() => {
    followedTaskStore.set(taskId)
    return () => followedTaskStore.set(null)
  }, [taskId])
  const succeeded = task?.status === 'succeeded'
  // biome-ignore lint/correctness/useExhaustiveDependencies: `go` is new on every render and always the same
  useEffect(() => {
    if (succeeded) go(target ? paths.vm(target, start ? 'console' : undefined) : paths.vms())
  }, [succeeded, target, start])

  const ended = task?.status === 'failed' || task?.status === 'cancelled'
  // A VM that was created but did not start is kept: whether it exists decides about the message and the next step.
  const left = useQuery({
    ...queries.vm(target ?? ''),
    staleTime: 0,
    enabled: ended && target !== undefined,
    retry: false,
  })
  const failed = ended && (target === undefined || !left.isPending)
  const made = failed && left.data?.state.phase === 'ready'
  const title = made
    ? `${name} was created, but is not running`
    : failed
      ? `${name} was not created`
      : `Creating ${name}`
  return (
    <div className="mx-auto flex w-full max-w-120 flex-col gap-4 px-5 py-16">
      <h1 ref={heading} tabIndex={-1} className="text-xl font-semibold wrap-anywhere outline-none">
        {title}
      </h1>
      {failed ? (
        <>
          <Notice tone="bad" title={task?.error?.message ?? 'It was cancelled.'}>
            <TaskReference task={task} />
          </Notice>
          {downloads && !made && task?.error?.code === 'unavailable' && (
            <p className="text-ink-2">
              If the host has no direct access to the internet,{' '}
              <TextLink href={paths.settings('downloads')}>set a proxy</TextLink>, or go back and upload an image from
              your computer.
            </p>
          )}
          <div className="flex flex-wrap gap-2">
            {made && target ? (
              <ButtonLink href={paths.vm(target)} variant="primary">
                Open {name}
              </ButtonLink>
            ) : (
              <Button variant="primary" onClick={onBack}>
                Back to the form
              </Button>
            )}
            <ButtonLink href={paths.vms()}>All virtual machines</ButtonLink>
          </div>
        </>
      ) : (
        <>
          <ProgressBar label={`Creating ${name}`} value={task ? taskShare(task) : null} />
          <p className="text-ink-2" role="status">
            {task?.log.at(-1)?.message ?? (task?.status === 'running' ? 'Working…' : 'Queued…')}
          </p>
          <p className="text-xs text-ink-3">
            You can leave this page. Creation continues in the background.{' '}
            {start && 'If you stay, the console opens when the VM starts.'}
          </p>
        </>
      )}
    </div>
  )
}
