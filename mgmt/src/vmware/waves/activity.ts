import type { Demand } from './job.ts'
import type { Meter } from './meter.ts'
import type { Lane } from './wave.rules.ts'
import type { WaveAction } from './wave.schema.ts'

/** What this host is doing with a VM. There is one at a time. */
export interface Activity {
  /** Null while it only cleans up. */
  readonly action: WaveAction | null
  readonly meter: Meter
  readonly stop: AbortController
  lane?: Lane | undefined
  demand?: Demand | undefined
  step?: string
  /** From a failure until the work gets further than before. */
  retrying?: { message: string; since: number } | undefined
  taskId?: string
  testVmId?: string
  hasBooted?: true
}

/** What a cutover has yet to use. A pool already counts what has been copied into it. */
export function remainingDemand({ demand, meter }: Activity): Demand[] {
  const { doneBytes = 0, totalBytes = 0 } = meter.read() ?? {}
  const left = 1 - doneBytes / Math.max(1, totalBytes)
  return demand ? [{ ...demand, disks: demand.disks.map(disk => ({ ...disk, bytes: disk.bytes * left })) }] : []
}
