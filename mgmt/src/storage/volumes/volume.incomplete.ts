import { ApiError } from '../../core/api/errors.ts'
import { isLeftBehind } from '../migration/volume.current.ts'
import type { StorageContext } from '../storage.context.ts'
import type { DiskFile } from '../storage.driver.ts'

/** Refuses a volume with a missing file: its VM would start without its latest data. */
export async function refuseIncomplete(
  { pools, records }: StorageContext,
  volumeId: string,
  named: DiskFile | undefined,
): Promise<void> {
  const record = await records.volumes.require(volumeId)
  const driver = pools.driverOf(record.config.poolId)
  const refuse = (path: string, advice: string) => {
    throw new ApiError('illegal_state', `The file ${path} of the volume "${record.name}" is missing. ${advice}`, {
      details: { missing: path },
    })
  }
  const current = await driver.layers.behind(driver.currentFile(record))
  const info = await driver.volumeInfo({ id: volumeId, config: { file: current } })
  const missing = info === undefined ? current.path : info.missing
  if (missing !== undefined) refuse(missing, 'Restore it from a backup, or revert the VM to a snapshot.')

  if (named === undefined || isLeftBehind(named, record, pools)) return
  const last = await driver.layers.behind(named)
  if (last.path === current.path || (await driver.volumeInfo({ id: volumeId, config: { file: last } })) !== undefined)
    return
  refuse(
    last.path,
    'It contains the most recent writes of the VM. Restore it from a backup, or remove the disk from the VM and add it again to continue from an older state.',
  )
}
