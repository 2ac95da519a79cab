import { useIsMutating } from '@tanstack/react-query'
import { useRef, useState } from 'react'
import { toFailure } from '../api/errors.ts'
import { isOpen } from '../api/task-state.ts'
import { FormDialog, type FormDialogProps, type Submission } from '../components/FormDialog.tsx'
import { Button } from '../ui/Button.tsx'
import { Notice } from '../ui/Notice.tsx'
import { Spinner } from '../ui/Spinner.tsx'
import { TypedPhrase } from '../ui/TypedPhrase.tsx'
import { ItemProgress, useTasks } from './ItemProgress.tsx'
import { PlanView, Steps } from './PlanView.tsx'
import type { Plan, PlanStep } from './plan.ts'
import { REMEDY_KEY } from './Remedy.tsx'

/** A plan that is being carried out: by one task, or by one for each item. */
export type Started = { steps: readonly PlanStep[]; taskId?: string }

type Props = FormDialogProps & {
  /** The query behind the plan. Null while a choice is missing, which `reason` then names. */
  check: { error: unknown; refetch(): Promise<unknown> } | null
  /** Undefined until the check has ended. */
  plan: Plan | undefined
  /** A name that has to be typed to confirm. */
  typeName?: string
  started?: Started | undefined
}

function Checking({ check }: { check: NonNullable<Props['check']> }) {
  if (!check.error)
    return (
      <p className="flex items-center gap-2 text-ink-2">
        <Spinner /> Checking…
      </p>
    )
  const retry = (
    <Button size="sm" onClick={() => void check.refetch()}>
      Check again
    </Button>
  )
  return (
    <Notice tone="bad" title="The check failed" actions={retry}>
      {toFailure(check.error).message}
    </Notice>
  )
}

/** Confirms a risky action. `children` are its choices; the plan follows them, and then shows the progress. */
export function PlanDialog({ check, plan, typeName, started, children, ...form }: Props & Submission) {
  const [typed, setTyped] = useState('')
  const input = useRef<HTMLInputElement>(null)
  const isRemedying = useIsMutating({ mutationKey: REMEDY_KEY }) > 0
  const ofItems = started?.steps.flatMap(({ items }) => items.flatMap(({ taskId }) => taskId ?? [])) ?? []
  const awaited = started?.taskId === undefined ? ofItems : [started.taskId]
  const tasks = useTasks([...awaited, ...ofItems])

  if (started !== undefined) {
    const isOver = awaited.map(id => tasks.get(id)).every(task => task !== undefined && !isOpen(task))
    const whole = tasks.get(started.taskId ?? '')
    const { title, size = 'md', role = 'dialog', onClose } = form
    const action = isOver ? 'Done' : 'Continue in background'
    return (
      <FormDialog
        title={title}
        size={size}
        role={role}
        action={action}
        cancel={null}
        onClose={onClose}
        onSubmit={onClose}
      >
        <span role="status" className="sr-only">
          {isOver ? 'All tasks have ended.' : 'In progress.'}
        </span>
        {whole && <ItemProgress item={{ name: whole.title }} task={whole} />}
        <Steps steps={started.steps}>
          {({ items }) =>
            items.map(item => <ItemProgress key={item.id} item={item} task={tasks.get(item.taskId ?? '')} />)
          }
        </Steps>
      </FormDialog>
    )
  }

  const isUnchecked = check !== null && (plan === undefined || Boolean(check.error))
  const reason =
    (isUnchecked ? (check.error ? 'The check failed' : 'Wait for the check') : null) ??
    (isRemedying ? 'Wait until the obstacle is removed' : null) ??
    form.reason ??
    (typeName !== undefined && typed !== typeName ? `Type ${typeName} to confirm` : null)
  return (
    <FormDialog {...form} reason={reason} {...(typeName !== undefined && { initialFocus: input })}>
      {children}
      <div aria-live="polite" className="flex flex-col gap-2 empty:hidden">
        {isUnchecked && <Checking check={check} />}
        {!isUnchecked && plan && <PlanView plan={plan} recheck={async () => await check?.refetch()} />}
      </div>
      {typeName !== undefined && <TypedPhrase ref={input} phrase={typeName} typed={typed} onChange={setTyped} />}
    </FormDialog>
  )
}
