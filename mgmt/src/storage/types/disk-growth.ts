import { lengthOf } from '../../system/disks/extents.ts'

/**
 * Finds disks that were enlarged, for example on a SAN. `isNew` is true once for each size of a device, including the
 * first one after startup: the disk may have grown while the service did not run.
 */
export function diskSizes(measure: (path: string) => Promise<number> = lengthOf) {
  const known = new Map<string, number>()
  return {
    async isNew(path: string): Promise<boolean> {
      const sizeBytes = await measure(path)
      if (known.get(path) === sizeBytes) return false
      known.set(path, sizeBytes)
      return true
    },
  }
}
