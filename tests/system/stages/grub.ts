import { describe, expect, it } from 'vitest'
import { createInBrowser, deleteInBrowser, screenInBrowser, uploadInBrowser } from '../../lib/flows.ts'
import { GUESTS } from '../../lib/paths.ts'
import { likeness } from '../../lib/picture.ts'
import type { Picture } from '../../lib/png.ts'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, type StageContext, TASK_MS } from '../context.ts'
import { expectSameScreen } from '../screens.ts'

/** A new user boots Debian's GRUB rescue CD through the UI and sees its menu in the browser. */
export function grubStage(context: StageContext): void {
  describe("Debian's GRUB rescue CD", () => {
    it('is uploaded, booted and shown using only the browser', async () => {
      const { visitor } = context
      await uploadInBrowser(visitor, { path: GUESTS.grubRescue, name: 'grub-rescue' }, TASK_MS)
      await createInBrowser(
        visitor,
        {
          name: 'rescue',
          source: 'ISO',
          image: 'grub-rescue',
          memoryMiB: 256,
          diskGiB: 1,
          network: 'nat',
          firmware: 'BIOS',
          start: true,
        },
        TASK_MS,
      )
      const vm = await context.vm('rescue')
      await context.expectPower(vm, 'running')
      await screenInBrowser(visitor, 'rescue', { colours: 2, deadlineMs: GUEST_MS })
      const menu = async () => hasMenuBar(await visitor.canvas())
      await until("GRUB's menu is on the screen", menu, { deadlineMs: GUEST_MS, everyMs: 500 })
      await expectSameScreen(context, vm.id)
      await visitor.screenshot('system grub rescue menu')
    }, 420_000)

    it('receives a key from the browser: the screen changes', async () => {
      const { visitor } = context
      const vm = await context.vm('rescue')
      const before = await visitor.canvas()
      await visitor.page.getByRole('img', { name: 'Screen of rescue' }).click()
      await visitor.page.keyboard.press('c')
      await visitor.page.keyboard.type('ls')
      await visitor.page.keyboard.press('Enter')
      await until('the screen changes', async () => likeness(before, await visitor.canvas()) < 0.98, {
        deadlineMs: 60_000,
        everyMs: 1000,
      })
      await expectSameScreen(context, vm.id)
      await visitor.screenshot('system grub rescue after keys')
    })

    it('is stopped and deleted in the browser, and nothing of it remains', async () => {
      const { page } = context.visitor
      const vm = await context.vm('rescue')
      await context.act(vm.id, 'stop')
      await context.expectPower(vm, 'off')
      await page.goto(`/vms/${vm.id}`)
      await deleteInBrowser(page)
      await until(
        'the VM is gone',
        async () => (await context.api.call('GET', `/api/v1/vms/${vm.id}`)).status === 404,
        {
          deadlineMs: TASK_MS,
        },
      )
      expect(await context.virsh('list --all --name')).not.toContain('rescue')
      expect((await context.poolFiles()).join(' ')).not.toContain(vm.config.disks[0]?.volumeId ?? 'a volume')
    })
  })
}

/** The frame of the menu and its selected entry are bright across the screen. No text of the firmware is. */
export function hasMenuBar({ width, height, rgb }: Picture): boolean {
  const brightIn = (y: number) =>
    rgb.subarray(3 * y * width, 3 * (y + 1) * width).filter(value => value > 100).length / 3
  return Array.from({ length: height }, (_, y) => brightIn(y)).some(bright => bright > 0.9 * width)
}
