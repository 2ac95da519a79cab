import type { StorageContext } from '../storage.context.ts'

/**
 * Adds the boot firmware to image records without it: earlier versions did not store it, and remove it when they change
 * a record. Images also work without it, so failures are only logged.
 */
export async function noteBootFirmware(context: StorageContext, signal: AbortSignal): Promise<void> {
  const { core, pools, records } = context
  for (const image of (await records.images.list()).filter(core.owns)) {
    if (signal.aborted) return
    if (image.phase !== 'ready' || image.config.bootFirmware !== undefined) continue
    try {
      const driver = pools.filesOf(image.config.poolId)
      const bootFirmware = await driver.bootFirmwareOf({ folder: 'images', id: image.id }, signal)
      if (bootFirmware === undefined) continue
      await records.images.update(image.id, current => ({ config: { ...current.config, bootFirmware } }))
      core.events.resource('images', image.id, 'updated')
    } catch (error) {
      if (!signal.aborted) core.log.warn({ err: error, image: image.id }, 'cannot detect the boot firmware of an image')
    }
  }
}
