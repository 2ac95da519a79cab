import type { Host } from '../../../mgmt/api-types.ts'
import { cx } from '../util/cx.ts'
import { formatPercent } from '../util/units.ts'

const loadOf = ({ state: { usage, memoryBytes } }: Host) => [
  { label: 'CPU', percent: usage.cpuPercent },
  { label: 'Memory', percent: (100 * usage.memoryUsedBytes) / Math.max(1, memoryBytes) },
]

/** For an option of a select: "CPU 12 %, memory 40 %". */
export const loadText = (host: Host): string =>
  loadOf(host)
    .map(({ label, percent }, index) => `${index === 0 ? label : label.toLowerCase()} ${formatPercent(percent)}`)
    .join(', ')

/** The load of a host that users may choose. */
export function HostLoad({ host }: { host: Host }) {
  return (
    <span className="num flex gap-3 text-xs text-ink-2">
      {loadOf(host).map(({ label, percent }) => (
        <span key={label} className="flex w-21 flex-col gap-0.5 whitespace-nowrap">
          {label} {Math.round(percent)} %{' '}
          <span className="h-1 overflow-hidden rounded-full bg-active">
            <span
              className={cx('block h-full', percent >= 92 ? 'bg-bad' : percent >= 80 ? 'bg-warn' : 'bg-accent')}
              style={{ width: `${Math.min(100, percent)}%` }}
            />
          </span>
        </span>
      ))}
    </span>
  )
}
