import { z } from 'zod'
import { alias } from '../domain-xml/spec.ts'

/** `qdev` is the alias of a disk, or a path that contains it. */
const Device = z.object({ qdev: z.string().default(''), stats: z.object({ wr_operations: z.number() }) })
const BlockStats = z.object({ return: z.array(Device) })

/** The sum for some disks. QEMU counts a write when it has succeeded. */
export function completedWrites(reply: unknown, diskIds: readonly string[]): number {
  return BlockStats.parse(reply)
    .return.filter(({ qdev }) => diskIds.some(id => qdev.split('/').includes(alias.disk(id))))
    .reduce((sum, { stats }) => sum + stats.wr_operations, 0)
}
