import { expect, it } from 'vitest'
import type { MemorySettingsUpdate } from '../../../mgmt/src/host/memory/memory.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { GUEST_MS, HOST_NAME, type StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { guestImage } from '../guest-images.ts'

export const CACHING = 'caching'
export const SLOW = { timeout: 2 * GUEST_MS, interval: 3_000 }

export const setMemory = (context: StageContext, settings: MemorySettingsUpdate) =>
  context.api.change('PUT', '/api/v1/settings/memory', settings)

export const hostState = async (context: StageContext) =>
  (await context.api.get<Host>(`/api/v1/hosts/${HOST_NAME}`)).state

/** The directory of a VM's QEMU, for a shell command in its host. */
export const procOf = (name: string) => `/proc/$(cat /run/libvirt/qemu/${name}.pid)`

/** How many of the mappings of a VM's QEMU are open to KSM. */
export const mergeableMappings = async (context: StageContext, name: string) =>
  Number(await context.run(`awk '/^VmFlags:.* mg/ { count++ } END { print count + 0 }' ${procOf(name)}/smaps`))

/** Fills the guest's file cache with empty blocks of its disk. The cache of a device lasts while that is open. */
async function fillCache(context: StageContext): Promise<void> {
  using serial = await guestConsole(context, await context.vm(CACHING))
  const read = 'dd if=/dev/vda of=/dev/null bs=1M skip=100 count=240'
  await serial.command(`sh sleep 9999 </dev/vda >/dev/null 2>&1 & ${read}; echo filled=$?`, /filled=0/, GUEST_MS)
}

/** `setUsed` makes the host use about this share of its memory. */
export function balloonStage(context: StageContext, setUsed: (percent: number) => Promise<void>): void {
  const residentMiB = async () =>
    Number(await context.run(`awk '/^RssAnon/ { print $2 }' ${procOf(CACHING)}/status`)) / 1024
  const guestMiB = async () => Number(/^actual (\d+)/m.exec(await context.virsh(`dommemstat ${CACHING}`))?.[1]) / 1024

  it('takes the file cache of a guest through its balloon, and gives it back', { timeout: 8 * GUEST_MS }, async () => {
    const image = await guestImage(context, { name: 'any-hardware', kind: 'disk', path: GUESTS.anyHardware })
    const disks = [{ sizeGiB: 1, imageId: image.id, bus: 'virtio' as const }]
    await context.createVm({ name: CACHING, memoryMiB: 448, minMemoryMiB: 224, disks, start: true })
    await fillCache(context)
    await setMemory(context, { ballooning: true })
    const before = await residentMiB()
    expect(await guestMiB()).toBe(448)

    await setUsed(94)
    await expect.poll(residentMiB, SLOW).toBeLessThan(before - 64)
    await expect
      .poll(async () => (await hostState(context)).usage.memoryReclaimed?.balloonsMiB, SLOW)
      .toBeGreaterThan(64)
    console.info(`QEMU had ${Math.round(before)} MiB, and has ${Math.round(await residentMiB())} MiB with its balloon`)
    expect(await guestMiB()).toBeGreaterThanOrEqual(224)
    expect((await context.vm(CACHING)).state).toMatchObject({ pending: [], restartRequired: false, problem: null })

    await setUsed(0)
    await expect.poll(guestMiB, SLOW).toBe(448)
    await setMemory(context, { ballooning: false })
  })
}
