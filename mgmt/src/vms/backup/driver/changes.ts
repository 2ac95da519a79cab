import { changesName } from '../../../backups/engine/export.rules.ts'
import { endOf, fillOverlay } from '../../../system/disks/qemu-img.layers.ts'
import { measure, resize } from '../../../system/disks/qemu-img.ts'
import * as files from '../../../system/files/files.ts'
import type { BackupDriver, ChangesOfDisk } from './backup.driver.ts'

const uriOf = ({ name, socket }: ChangesOfDisk) => `nbd+unix:///${changesName(name)}?socket=${socket}`

/** The differences between two backups, for the disks of standby VMs. */
export const changesOfDisks: Pick<BackupDriver, 'measureChanges' | 'writeChanges'> = {
  measureChanges: async (changes, signal) =>
    (await measure({ path: uriOf(changes), format: 'raw' }, signal)).neededBytes,

  async writeChanges(changes, { base, overlay }, { progress, signal }) {
    await resize(overlay.path, overlay.format, changes.sizeBytes)
    await fillOverlay(uriOf(changes), overlay.path, base, done => progress(done, 100), signal)
    await files.sync(overlay.path)
    // The file is as long as the disk can fill, and QEMU has XFS allocate a MiB at a time.
    return await endOf(overlay.path)
  },
}
