import { ArrowRightLeft, Copy, LogOut, Pin, PowerOff, RotateCcw, ShieldCheck, ShieldOff } from 'lucide-react'
import type { ReactNode } from 'react'
import { Notice } from '../ui/Notice.tsx'
import { byReason, type Plan, type PlanItem, type PlanStep } from './plan.ts'
import { Remedy } from './Remedy.tsx'

const ICONS: Record<PlanStep['kind'], ReactNode> = {
  migrate: <ArrowRightLeft className="text-ok" />,
  restart: <RotateCcw className="text-warn" />,
  stop: <PowerOff className="text-bad" />,
  copy: <Copy className="text-info" />,
  keep: <Pin className="text-ink-3" />,
  protect: <ShieldCheck className="text-ok" />,
  remove: <LogOut className="text-bad" />,
  lose: <ShieldOff className="text-bad" />,
}

/** Further names are collapsed. */
const SHOWN = 6

export function Names({ items }: { items: readonly Pick<PlanItem, 'name' | 'detail'>[] }) {
  const names = items.map(({ name, detail }) => (detail ? `${name} (${detail})` : name))
  if (names.length <= SHOWN) return <p className="wrap-anywhere text-ink-2">{names.join(', ')}</p>
  return (
    <details className="wrap-anywhere text-ink-2">
      <summary>{`${names.slice(0, SHOWN).join(', ')} and ${names.length - SHOWN} more`}</summary>
      {names.slice(SHOWN).join(', ')}
    </details>
  )
}

/** Items that are whole sentences, one on each line. Of many, the first stands for all, so that every step is in view. */
function Sentences({ items }: { items: readonly PlanItem[] }) {
  const lines = items.map(({ id, name }) => <p key={id}>{name}</p>)
  const shown = lines.length > 2 ? 1 : 2
  return (
    <div className="wrap-anywhere text-ink-2">
      {lines.slice(0, shown)}
      {lines.length > shown && (
        <details>
          <summary>{lines.length - shown} more</summary>
          {lines.slice(shown)}
        </details>
      )}
    </div>
  )
}

type StepsProps = { steps: readonly PlanStep[]; children: (step: PlanStep) => ReactNode }

/** The steps of a plan, before and while it is carried out. */
export function Steps({ steps, children }: StepsProps) {
  const shown = steps.filter(({ items }) => items.length > 0)
  if (shown.length === 0) return null
  return (
    <ul aria-label="Plan" className="divide-y rounded-md border">
      {shown.map(step => (
        <li key={step.title} className="flex gap-2.5 px-3 py-2.5 [&>svg]:mt-0.5 [&>svg]:size-4 [&>svg]:shrink-0">
          {ICONS[step.kind]}
          <div className="min-w-0 flex-1">
            <p className="font-medium">{step.title}</p>
            {children(step)}
          </div>
        </li>
      ))}
    </ul>
  )
}

type Props = {
  plan: Plan
  /** Checks again after a remedy. */
  recheck: () => Promise<unknown>
}

/** What an action will do, and its obstacles with their remedies. */
export function PlanView({ plan: { steps, findings, warnings = [], empty }, recheck }: Props) {
  return (
    <>
      {steps.every(({ items }) => items.length === 0) && empty && <p>{empty}</p>}
      <Steps steps={steps}>
        {({ kind, items }) => (kind === 'lose' ? <Sentences items={items} /> : <Names items={items} />)}
      </Steps>
      {findings.length > 0 && (
        <ul aria-label="Obstacles" className="flex flex-col gap-2">
          {byReason(findings).map(({ obstacles, affected }) => {
            const [{ code, message, effect }] = obstacles
            return (
              <li key={`${code} ${message}`}>
                <Notice tone={effect === 'copy' ? 'info' : 'warn'} title={message}>
                  {affected.length > 0 && <Names items={affected} />}
                  <Remedy obstacles={obstacles} recheck={recheck} />
                </Notice>
              </li>
            )
          })}
        </ul>
      )}
      {warnings.map(warning => (
        <Notice key={warning} tone="warn">
          {warning}
        </Notice>
      ))}
    </>
  )
}
