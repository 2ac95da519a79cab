import { expect, it } from 'vitest'
import { GUESTS } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { uploadImage } from '../lib/upload.ts'
import { GUEST_MS, type StageContext, TASK_MS } from '../system/context.ts'
import { clipboardStage } from '../system/stages/clipboard.ts'
import { devicesStage } from '../system/stages/devices.ts'
import { exchangeStage } from '../system/stages/exchange.ts'
import { imagesStage } from '../system/stages/images.ts'
import { resourcePoolsStage } from '../system/stages/resource-pools.ts'
import { snapshotsStage } from '../system/stages/snapshots.ts'
import { onContainer } from './lab/suite.ts'
import { LOADER_RUNS } from './lab/uefi-disk.ts'

/** After a reset, libvirt rereads the disks, and may find the one that the reset is unplugging without its device. */
const HALF_UNPLUGGED = /^libvirtd: internal error: query-block device entry was not in expected format/

/** Other tests replace the presets, to boot faster. */
function presetsStage(context: StageContext): void {
  it('a VM with all presets boots a signed loader', async () => {
    const { id: cdromImageId } = await uploadImage(context.api, {
      name: 'signed',
      kind: 'iso',
      path: GUESTS.signed2023,
    })
    await taskDone(
      context.api,
      await context.api.post('/api/v1/vms', { name: 'presets', cdromImageId, start: true }),
      TASK_MS,
    )
    const { id } = await context.vm('presets')
    await expect
      .poll(() => context.run(`cat /var/lib/limiquantix/serial/${id}.log`), { timeout: GUEST_MS, interval: 1_000 })
      .toContain(LOADER_RUNS)
    await context.act(id, 'stop')
    await context.deleteVm(id)
    await context.api.change('DELETE', `/api/v1/images/${cdromImageId}`)
  })
}

/** Operations of and on guests, beyond the first ones of a new user. */
onContainer({
  title: 'guests',
  name: 'guests',
  browser: true,
  tolerated: [HALF_UNPLUGGED],
  stages: [
    imagesStage,
    presetsStage,
    devicesStage,
    clipboardStage,
    exchangeStage,
    snapshotsStage,
    context => resourcePoolsStage(context, { hasControlGroups: false }),
  ],
})
