import { oneByOne } from '../../core/lib/together.ts'
import type { StorageContext } from '../storage.context.ts'

/**
 * Adds the boot firmware to image records: earlier versions did not store it, or overlooked UEFI on GPT disks. Images
 * also work without it.
 */
export async function noteBootFirmware(context: StorageContext, signal: AbortSignal): Promise<void> {
  const { core, pools, records } = context
  await oneByOne((await records.images.list()).filter(core.owns), async ({ id, phase, config }) => {
    const isKnown = config.kind === 'disk' ? config.bootFirmware?.includes('uefi') : config.bootFirmware !== undefined
    if (signal.aborted || phase !== 'ready' || isKnown) return
    const bootFirmware = await pools.filesOf(config.poolId).bootFirmwareOf({ folder: 'images', id }, signal)
    if (bootFirmware === undefined || bootFirmware.join() === config.bootFirmware?.join()) return
    await records.images.update(id, current => ({ config: { ...current.config, bootFirmware } }))
    core.events.resource('images', id, 'updated')
  })
}
