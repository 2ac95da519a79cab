import { lengthOf } from '../../system/disks/extents.ts'

/**
 * Follows disks that are enlarged, for example on a SAN. `grow` is called until it has succeeded once for each size of
 * a device, including the first one after startup: the disk may have grown while the service did not run.
 */
export function oncePerSize(measure: (path: string) => Promise<number> = lengthOf) {
  const known = new Map<string, number>()
  return async (path: string, grow: (sizeBytes: number) => Promise<void>): Promise<void> => {
    const sizeBytes = await measure(path)
    if (known.get(path) === sizeBytes) return
    await grow(sizeBytes)
    known.set(path, sizeBytes)
  }
}
