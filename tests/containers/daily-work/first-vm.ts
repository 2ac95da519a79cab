import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { localCatalog } from '../../lib/automation/local-catalog.ts'
import { GUESTS } from '../../lib/paths.ts'
import { GUEST_MS, type StageContext } from '../../system/context.ts'
import { KERNEL_BYTES } from './rescue.ts'

/** Step 3 of docs/getting-started.md. The test guest stands in for Debian, and only boots with BIOS firmware. */
export function firstVmStage(context: StageContext): void {
  it('three clicks boot an image of the catalogue, which a second VM does not download again', async () => {
    const { page } = context.visitor
    await using catalog = await localCatalog(context.api, readFileSync(GUESTS.disk), '10.0.2.2')
    await page.goto('/vms')
    await page.getByRole('link', { name: 'Create VM' }).first().click()
    await page.getByRole('radio', { name: 'Debian 13' }).click()
    await page.getByRole('button', { name: 'Create and start' }).click()
    await page.getByRole('img', { name: 'Screen of debian' }).waitFor()
    const { id, config } = await context.vm('debian')
    expect(config).toMatchObject({ firmware: 'bios', cloudInit: { hasPassword: true } })
    // With the two emulated CPUs of the default size, the guest does not always reach its prompt on a busy machine.
    const bytesRead = async () => Number(/rd_bytes (\d+)/.exec(await context.virsh(`domblkstat ${id} vda`))?.[1])
    await expect.poll(bytesRead, { timeout: GUEST_MS, interval: 1000 }).toBeGreaterThan(KERNEL_BYTES)
    await context.visitor.screenshot('first vm')
    await context.act(id, 'stop')
    await context.createVm({ name: 'second', cloudImage: 'debian-13', disks: [{ sizeGiB: 1, bus: 'virtio' }] })
    expect(catalog.downloads()).toBe(1)
  })
}
