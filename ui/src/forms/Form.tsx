import { type ComponentProps, type FormEvent, type KeyboardEvent, useLayoutEffect, useState } from 'react'
import { isRecording } from '../api/recording.ts'
import { DISCARD, useUnsaved } from '../stores/unsaved.ts'
import { ReportInput } from '../ui/Field.tsx'

/** A `useForm`, or a quiet `useAction`. Without `isChanged`, any input counts as a change. */
export type Progress = { isPending: boolean; error: unknown; isChanged?: boolean }

type Props = Omit<ComponentProps<'form'>, 'onSubmit'> & {
  /** Without it, the input counts as saved as soon as the form is submitted. */
  submit?: Progress | undefined
  /** Why the form cannot be sent yet. */
  reason?: string | null | undefined
  onSubmit: (event: FormEvent<HTMLFormElement>) => void
  onUnsaved?: (isUnsaved: boolean) => void
}

const matches = (target: EventTarget, selector: string) => target instanceof Element && target.matches(selector)

/** A `<form>` whose input is not lost without a question. Values that it suggests itself are not input. */
export function Form({ submit, reason, onSubmit, onUnsaved, children, ...rest }: Props) {
  const { isPending = false, error, isChanged } = submit ?? {}
  const [isTouched, setTouched] = useState(false)
  const [wasPending, setWasPending] = useState(isPending)
  if (wasPending !== isPending) {
    setWasPending(isPending)
    if (!isPending && !error && isChanged === undefined) setTouched(false)
  }
  const isUnsaved = isTouched && isChanged !== false
  // A form that is being sent may go on to the page of its result.
  useUnsaved(isUnsaved, isPending ? null : DISCARD)
  useLayoutEffect(() => onUnsaved?.(isUnsaved), [isUnsaved, onUnsaved])

  const touch = () => setTouched(true)
  const send = (event: FormEvent<HTMLFormElement>) => {
    event.preventDefault()
    // React passes events on through portals, to the form of an enclosing dialog.
    event.stopPropagation()
    if (reason || isPending) return
    if (submit === undefined && !isRecording()) setTouched(false)
    onSubmit(event)
  }
  // The Enter that opened a dialog, pressed once too often, must not accept its preselected choice.
  const ignoreStrayEnter = (event: KeyboardEvent) => {
    const isOnChoice = matches(event.target, '[type=checkbox], [type=radio], select')
    if (event.key === 'Enter' && !isTouched && (isOnChoice || event.repeat)) event.preventDefault()
  }
  return (
    <form
      {...rest}
      onSubmit={send}
      onKeyDown={ignoreStrayEnter}
      onChange={({ target }) => matches(target, '[data-auxiliary]') || touch()}
      {...(isChanged !== undefined && { onClick: touch, onKeyUp: () => isChanged && touch() })}
    >
      <ReportInput value={touch}>{children}</ReportInput>
    </form>
  )
}
