import { cx } from '../../../util/cx.ts'
import type { Lines } from './tree.ts'

const at = (lane: number) => ({ left: `${1.375 + lane * 1.5}rem` })
const LINE = 'absolute border-l border-field'

/** The lines and the dot of one row of the snapshot tree. The row has to be positioned. */
export function Branches({ lines, isCurrent }: { lines: Lines | undefined; isCurrent: boolean }) {
  if (lines === undefined) return null
  const { lanes, from, continues } = lines
  const depth = lanes.length
  const passing = lanes.flatMap((isPassed, lane) => (isPassed ? [lane] : []))
  return (
    <span aria-hidden className="absolute inset-y-0 left-0">
      {passing.map(lane => (
        <span key={lane} style={at(lane)} className={cx(LINE, 'inset-y-0')} />
      ))}
      {from === 'above' && <span style={at(depth)} className={cx(LINE, 'top-0 h-5')} />}
      {from === 'left' && <span style={at(depth - 1)} className={cx(LINE, 'top-0 h-5 w-6 rounded-bl-md border-b')} />}
      {continues && <span style={at(depth)} className={cx(LINE, 'top-5 bottom-0')} />}
      <span
        style={at(depth)}
        className={cx(
          'absolute top-5 size-2.25 -translate-x-1 -translate-y-1/2 rounded-full border-[1.5px]',
          isCurrent ? 'border-accent bg-accent' : 'border-ink-3 bg-panel',
        )}
      />
    </span>
  )
}
