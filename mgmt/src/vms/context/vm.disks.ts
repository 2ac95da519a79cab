import { diskName } from '../../backups/catalog/disk-name.rules.ts'
import { notFound } from '../../core/api/errors.ts'
import type { BackupDisk } from '../backup/driver/backup.driver.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { remainingDisks } from './vm.spec.ts'

/** A disk with its current file, for backups and the tracking of changed blocks. */
export interface VolumeDisk extends BackupDisk {
  volumeId: string
  poolId: string
}

export async function diskOf(
  { tools }: Pick<VmContext, 'tools'>,
  { id, volumeId }: Pick<VolumeDisk, 'id' | 'volumeId'>,
): Promise<VolumeDisk> {
  const { path, format } = await tools.storage.volumeForVm(volumeId)
  const poolId = tools.storage.describeVolume(volumeId)?.poolId
  if (poolId === undefined) throw notFound('volume', volumeId)
  return { id, name: diskName(id), file: { path, format }, volumeId, poolId }
}

export const disksOf = (context: Pick<VmContext, 'tools'>, { config }: StoredVm): Promise<VolumeDisk[]> =>
  Promise.all(remainingDisks(config).map(disk => diskOf(context, disk)))
