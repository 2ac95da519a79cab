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

function relationsStage(context: StageContext): void {
  it('a source names its linked clones, and so does the volume that it leaves', async () => {
    const { api } = context
    const source = { name: 'gold', memoryMiB: 64, firmware: 'bios', tags: ['night'], disks: [{ sizeGiB: 1 }] }
    await taskDone(api, await api.post('/api/v1/vms', source), TASK_MS)
    const wanted = { name: 'gold-clone', linked: true, tags: [] }
    await taskDone(api, await api.post('/api/v1/vms/gold/actions/clone', wanted), TASK_MS)
    const [gold, clone] = [await context.vm('gold'), await context.vm('gold-clone')]
    expect(clone.config.tags).toEqual([])
    const linkedClones = [{ id: clone.id }]
    expect(await api.get(`/api/v1/vms/${gold.id}/relations`)).toMatchObject({ linkedClones, snapshots: [{}] })
    expect(await api.get(`/api/v1/vms/${clone.id}/relations`)).toMatchObject({ cloneSources: [{ id: gold.id }] })

    const remove = async (path: string) =>
      await taskDone(
        api,
        (await api.ok<{ taskId: string }>('DELETE', path, { headers: { 'if-match': '*' } })).body,
        TASK_MS,
      )
    const volume = `/api/v1/volumes/${gold.config.disks[0]?.volumeId}`
    await remove(`/api/v1/vms/${gold.id}?deleteVolumes=false`)
    expect(await api.get(volume)).toMatchObject({ state: { attachedTo: null, linkedClones } })
    await context.deleteVm(clone.id)
    await remove(volume)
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
    relationsStage,
    devicesStage,
    clipboardStage,
    exchangeStage,
    snapshotsStage,
    context => resourcePoolsStage(context, { hasControlGroups: false }),
  ],
})
