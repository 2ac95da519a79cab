import type { Point } from '../../core/metrics/history.ts'
import type { VM_SERIES } from '../../core/metrics/series.rules.ts'

export type VmPoint = Point<(typeof VM_SERIES)[number]>
