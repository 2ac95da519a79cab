import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { open, refersTo } from '../../core/api/field-marks.ts'
import { CAUSE_NAMES } from './pressure.rules.ts'

export const SlowCause = z.enum(CAUSE_NAMES)

const Figure = (description: string) => z.number().nullable().meta({ description })

/** Averages of the last minute. Null is a figure that is not reported. */
export const VmLoad = z.strictObject({
  id: Id,
  name: z.string(),
  hostId: Id,
  pressure: z.number().meta({ description: 'how much it is held back, from 0 to 100; it is slow from 10' }),
  cause: SlowCause.nullable().meta({ description: 'the main reason why it is slow' }),
  cpuPercent: Figure('of all its CPUs'),
  memoryUsedMiB: Figure('as the guest reports it, otherwise as allocated by the host'),
  memoryPercent: Figure('of its configured memory'),
  cpuWaitPercent: Figure('of the time, its CPUs were ready to run but got no host CPU'),
  memoryWaitPercent: Figure('of the time, it was stalled while the host reclaimed memory'),
  diskWaitPercent: Figure('total duration of its disk requests, as a share of the time; at most 100'),
  diskLatencyMs: Figure('of a read or write, including the delay by a limit'),
  diskBytesPerSecond: Figure('read and written'),
  diskOpsPerSecond: Figure('reads and writes'),
  netBytesPerSecond: Figure('received and sent'),
})
export type VmLoad = z.infer<typeof VmLoad>

export const VmLoadList = z.strictObject({ items: z.array(VmLoad) })

export const VmLoadQuery = z.strictObject({
  poolId: refersTo('pools', Id)
    .optional()
    .meta({ description: 'only VMs with disks in this pool, and only the I/O of those disks' }),
  slow: open(z.enum(['true', 'false']).optional()).meta({ description: 'only slow VMs, or only the others' }),
})
