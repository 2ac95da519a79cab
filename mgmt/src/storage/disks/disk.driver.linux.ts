import { inspectJoinedDisks } from '../../../../installer/execute/serving.ts'
import { fileSystemOn } from '../../system/disks/lsblk.ts'
import { stopArray } from '../../system/disks/md.ts'
import { isReachable } from '../../system/disks/reachable.ts'
import { smartReport } from '../../system/disks/smartctl.ts'
import { wipe } from '../../system/disks/wipefs.ts'
import { labelUnmounted, readXfsLabel } from '../../system/disks/xfs-label.ts'
import type { DiskDriver } from './disk.driver.ts'
import { isPoolLabel, POOL_LABEL } from './pool-owner.rules.ts'
import { isSeenByOthers } from './transport.rules.ts'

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
    async poolOn(disk) {
      const { path, content } = disk
      // A disk without a working path would block the whole list.
      if (content !== 'xfs' || !(await isReachable(path))) return null
      const found = await (isSeenByOthers(disk) ? readXfsLabel(path) : fileSystemOn(path))
      return found !== null && isPoolLabel(found.label) ? found : null
    },
    release: ({ path }) => labelUnmounted(path, POOL_LABEL),
    labelOf: async ({ path }) => (await fileSystemOn(path)).label,
    async arrayOf({ path }) {
      const { uuid, label } = await fileSystemOn(path)
      return { arrayUuid: uuid, label }
    },
    async wipe({ path, partitions, holders }) {
      for (const array of holders) await stopArray(array.path)
      await wipe([...partitions.map(part => part.path), path])
    },
  }
}
