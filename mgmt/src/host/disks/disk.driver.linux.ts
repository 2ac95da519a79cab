import { inspectJoinedDisks } from '../../../../installer/execute/serving.ts'
import { fileSystemOn } from '../../system/disks/lsblk.ts'
import { stopArray } from '../../system/disks/md.ts'
import { smartReport } from '../../system/disks/smartctl.ts'
import { wipe } from '../../system/disks/wipefs.ts'
import type { DiskDriver } from './disk.driver.ts'
import { POOL_LABEL } from './disk.rules.ts'

/** Asking a disk can wake it: reports are reused for a while. */
const HEALTH_AGE_MS = 10 * 60_000

/** This machine. */
export function createLinuxDiskDriver(): DiskDriver {
  return {
    list: async () => (await inspectJoinedDisks()).disks,
    async health({ path }) {
      const report = await smartReport(path.replace('/dev/', ''), HEALTH_AGE_MS).catch(() => undefined)
      if (report === undefined || report.passed === null) return 'unknown'
      return report.passed ? 'good' : 'failing'
    },
    async poolOn({ path, content }) {
      if (content !== 'xfs') return null
      const { label, uuid } = await fileSystemOn(path)
      return label === POOL_LABEL ? uuid : null
    },
    labelOf: async ({ path }) => (await fileSystemOn(path)).label,
    async wipe({ path, partitions, holders }) {
      for (const array of holders) await stopArray(array.path)
      await wipe([...partitions.map(part => part.path), path])
    },
  }
}
