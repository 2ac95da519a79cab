import type { CephTolerance } from '../../../../mgmt/api-types.ts'
import { sidesOf, toleranceOf, wantedMonitors } from '../../../../mgmt/src/storage/types/ceph/monitors.rules.ts'
import { lacksPairs, type PlacedDisk, usableBytes } from '../../../../mgmt/src/storage/types/ceph/placement.rules.ts'

export interface CopiesChoice {
  copies: number
  usableBytes: number
  tolerates: CephTolerance
}

export const TOLERANCE: Record<CephTolerance, string> = {
  none: 'survives no failure',
  disk: 'survives the failure of a disk',
  host: 'survives the failure of a host',
  zone: 'survives the failure of a zone',
}

/** The numbers of copies that make sense on these disks, the recommended one first. */
export function copiesChoices(disks: readonly PlacedDisk[], witnessId: string | undefined): CopiesChoice[] {
  const monitors = wantedMonitors(disks, [], witnessId)
  // Of three copies, one side would hold only one, which is too few to write to.
  const numbers = witnessId !== undefined && sidesOf(disks) !== undefined ? [4, 2, 1] : [3, 2, 1]
  return numbers
    .filter(copies => copies <= disks.length && !lacksPairs(copies, disks))
    .map(copies => ({
      copies,
      usableBytes: usableBytes(copies, disks),
      tolerates: toleranceOf(copies, disks, monitors),
    }))
}
