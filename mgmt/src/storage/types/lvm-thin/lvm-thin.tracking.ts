import { basename } from 'node:path'
import { ApiError } from '../../../core/api/errors.ts'
import { inTurns } from '../../../core/lib/in-turn.ts'
import { releaseMetadata, reserveMetadata } from '../../../system/disks/dmsetup.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import { thinDelta } from '../../../system/disks/thin-delta.ts'
import { sync } from '../../../system/files/files.ts'
import type { TrackingDriver } from '../../storage.driver.ts'
import { trackingName, trackingOf } from './lvm-thin.rules.ts'

/** A thin pool has at most one metadata snapshot. */
const inTurn = inTurns()

/** A service that was killed during a comparison leaves the metadata snapshot, which holds on to space. */
export async function releaseLeftMetadata(group: lvm.VolumeGroup, thinPool: string): Promise<void> {
  if (group.volumes.some(({ name, pool }) => pool === thinPool && trackingOf(name)))
    await inTurn(() => releaseMetadata(group.name, thinPool)).catch(() => {})
}

/** Thin snapshots, which are never activated: only their metadata is read. */
export function thinTracking(group: string, thinPool: string, read: () => Promise<lvm.VolumeGroup>): TrackingDriver {
  const thinVolumes = async () => (await read()).volumes.filter(({ pool }) => pool === thinPool)
  const nameOf = (path: string, checkpoint?: string) =>
    checkpoint === undefined ? basename(path) : trackingName(basename(path), checkpoint)

  return {
    list: async () =>
      (await thinVolumes()).flatMap(({ name }) => {
        const found = trackingOf(name)
        if (found === undefined) return []
        return { volumeId: found.volumeId, checkpoint: found.checkpoint, path: lvm.devicePath(group, found.origin) }
      }),

    async take({ path }, checkpoint) {
      if (!(await thinVolumes()).some(({ name }) => name === nameOf(path)))
        throw new ApiError('illegal_state', 'It is an imported volume outside the thin pool.')
      await sync(path)
      await lvm.createThinSnapshot(group, nameOf(path), nameOf(path, checkpoint))
    },

    compare: ({ path }, { from, to }, signal) =>
      inTurn(async () => {
        if (to === undefined) await sync(path)
        const ids = await lvm.thinIds(group)
        const [left, right] = [from, to].map(checkpoint => ids.get(nameOf(path, checkpoint)))
        if (left === undefined || right === undefined) throw new Error(`a snapshot of ${path} is missing`)
        try {
          await reserveMetadata(group, thinPool)
          return await thinDelta(group, thinPool, [left, right], signal)
        } finally {
          await releaseMetadata(group, thinPool)
        }
      }),

    remove: ({ path, checkpoint }) =>
      lvm.removeVolume(group, nameOf(path, checkpoint)).catch(error => {
        if (!lvm.isMissing(error)) throw error
      }),
  }
}
