import { oneByOne } from '../../core/lib/together.ts'
import type { StorageContext } from '../storage.context.ts'

/**
 * Adds the boot firmware to image records without it: earlier versions did not store it. Images also work without it.
 */
export async function noteBootFirmware(context: StorageContext, signal: AbortSignal): Promise<void> {
  const { core, pools, records } = context
  await oneByOne((await records.images.list()).filter(core.owns), async ({ id, phase, config }) => {
    if (signal.aborted || phase !== 'ready' || config.bootFirmware !== undefined) return
    const bootFirmware = await pools.filesOf(config.poolId).bootFirmwareOf({ folder: 'images', id }, signal)
    if (bootFirmware === undefined) return
    await records.images.update(id, current => ({ config: { ...current.config, bootFirmware } }))
    core.events.resource('images', id, 'updated')
  })
}
