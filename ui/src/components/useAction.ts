import { type QueryKey, useMutation, useQueryClient } from '@tanstack/react-query'
import { useCallback, useRef } from 'react'
import { isDeclined, toFailure } from '../api/errors.ts'
import { isRecording, recordAction } from '../api/recording.ts'
import { showToast, type ToastAction } from '../stores/toast.ts'

type Options<In, Out> = {
  /** Title for errors: "Start web-1". */
  title: string | ((input: In) => string)
  run: (input: In) => Promise<Out>
  /** Message on success; none by default, for example when a task shows its progress. */
  done?: string | ((result: Out, input: In) => string)
  /** A button beside that message. */
  undo?: (result: Out, input: In) => ToastAction | false
  /** Queries to refresh at once, without waiting for an event. */
  refresh?: readonly QueryKey[]
  onSuccess?: (result: Out, input: In) => void
  /** True when the form shows errors next to its fields. */
  quiet?: boolean
}

/** Shows that a change failed; `title` says which. */
export function reportFailure(title: string, error: unknown): void {
  if (isDeclined(error)) return
  const { message, requestId } = toFailure(error)
  showToast({ tone: 'bad', title: `${title}: failed`, message, requestId })
}

/** Runs a change, shows its result, and refreshes affected queries. */
export function useAction<In = void, Out = unknown>(options: Options<In, Out>) {
  const client = useQueryClient()
  const { title, run, done, undo, refresh = [], onSuccess, quiet = false } = options
  const mutation = useMutation({
    mutationFn: run,
    onSuccess: (result, input) => {
      for (const queryKey of refresh) void client.invalidateQueries({ queryKey })
      if (done)
        showToast({
          tone: 'ok',
          title: typeof done === 'function' ? done(result, input) : done,
          action: undo?.(result, input) || undefined,
        })
      onSuccess?.(result, input)
    },
    onError: (error, input) => {
      if (!quiet) reportFailure(typeof title === 'function' ? title(input) : title, error)
    },
  })
  const latestRun = useRef(run)
  latestRun.current = run
  const start = mutation.mutate
  // A mutation would begin after the recording has ended, and stay pending.
  const mutate = useCallback<typeof start>(
    (...args) => (isRecording() ? recordAction(() => latestRun.current(args[0] as In)) : start(...args)),
    [start],
  )
  return { ...mutation, mutate }
}
