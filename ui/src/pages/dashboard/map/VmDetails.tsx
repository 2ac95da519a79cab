import type { ReactNode } from 'react'
import type { MapVm } from '../../../../../mgmt/api-types.ts'
import { cx } from '../../../util/cx.ts'
import { formatMiB, formatPercent, plural } from '../../../util/units.ts'
import { POWER_LABELS } from '../../vms/vm-state.ts'

const [WIDTH, HEIGHT, MARGIN] = [256, 150, 8]

type Props = {
  vm: MapVm
  /** Why it is slow, or what a failure would do to it. */
  remark: string | undefined
  /** The tile to appear beside; without it, at the bottom of the screen. */
  beside?: DOMRect
  children: ReactNode
}

/** What a tile is too small to say. */
export function VmDetails({ vm, remark, beside, children }: Props) {
  const place = beside && {
    width: WIDTH,
    left: Math.max(MARGIN, Math.min(beside.left, innerWidth - WIDTH - MARGIN)),
    ...(beside.bottom + HEIGHT < innerHeight
      ? { top: beside.bottom + MARGIN }
      : { bottom: innerHeight - beside.top + MARGIN }),
  }
  return (
    <section
      aria-label={`Details of ${vm.name}`}
      style={place}
      className={cx(
        'fixed z-40 rounded-md bg-raised px-3 py-2 text-xs shadow-pop',
        place ? 'pointer-events-none' : 'inset-x-3 bottom-3',
      )}
    >
      <p className="flex items-baseline justify-between gap-3">
        <span className="min-w-0 text-sm font-medium wrap-anywhere">{vm.name}</span>
        <span className="shrink-0 text-ink-2">{vm.busy ? 'Task in progress' : POWER_LABELS[vm.power]}</span>
      </p>
      <p className="num text-ink-2">
        {plural(vm.cpus, 'CPU')}
        {vm.cpuPercent !== null && ` at ${formatPercent(vm.cpuPercent)}`} · {formatMiB(vm.memoryMiB)}
        {vm.protected && ' · Protected'}
      </p>
      {remark && <p className="mt-1 wrap-anywhere">{remark}</p>}
      {children}
    </section>
  )
}
