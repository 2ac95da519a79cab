import type { IscsiSession } from '../../system/disks/iscsi.sysfs.ts'

export interface PathRecoveryTools {
  sessions(): Promise<Pick<IscsiSession, 'isConnected' | 'disks'>[]>
  multipathOf(disk: string): Promise<{ name: string } | undefined>
  /** Returns whether a path was in use before. */
  reinstatePaths(name: string): Promise<boolean>
}

/** multipathd may fail a path again, based on an earlier check. */
const STEADY_LOOKS = 3

/** Monitors disks whose connection was lost, or is not known yet, until their paths are active again. */
export function createPathRecovery({ sessions, multipathOf, reinstatePaths }: PathRecoveryTools): () => Promise<void> {
  /** Consecutive checks in which each disk had an active path. */
  const looks = new Map<string, number>()
  return async () => {
    for (const { isConnected, disks } of await sessions()) {
      for (const disk of disks) {
        const before = looks.get(disk) ?? 0
        if (!isConnected) looks.delete(disk)
        if (!isConnected || before >= STEADY_LOOKS) continue
        const joined = await multipathOf(disk)
        if (joined !== undefined) looks.set(disk, (await reinstatePaths(joined.name)) ? before + 1 : 0)
      }
    }
  }
}
