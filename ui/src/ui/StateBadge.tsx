import { cx } from '../util/cx.ts'
import type { Tone } from './Badge.tsx'
import { Spinner } from './Spinner.tsx'

type Props = {
  tone: Tone
  label: string
  /** The state is changing: the dot spins. */
  busy?: boolean
}

const dots: Record<Tone, string> = {
  neutral: 'border-[1.5px] border-ink-3',
  ok: 'bg-ok',
  warn: 'bg-warn',
  bad: 'bg-bad',
  info: 'bg-info',
}
const texts: Record<Tone, string> = {
  neutral: 'text-ink-2',
  ok: 'text-ink',
  warn: 'text-warn',
  bad: 'text-bad',
  info: 'text-ink',
}

/** A state as a coloured dot with a label, readable without colours. */
export function StateBadge({ tone, label, busy = false, wrap = false }: Props & { wrap?: boolean }) {
  return (
    <span className={cx('inline-flex items-center gap-1.5', !wrap && 'whitespace-nowrap', texts[tone])}>
      {busy ? (
        <Spinner className="size-3 text-info" />
      ) : (
        <span aria-hidden className={cx('size-2 shrink-0 rounded-full', dots[tone])} />
      )}
      {label}
    </span>
  )
}

/** Only the dot, where there is no space for its label. */
export function StateDot({ tone, label }: Props) {
  return <span role="img" aria-label={label} title={label} className={cx('size-2 rounded-full', dots[tone])} />
}
