import { beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { ConsoleClient } from '../../lib/console.ts'
import { confirmInBrowser } from '../../lib/flows.ts'
import { GUESTS } from '../../lib/paths.ts'
import { uploadImage } from '../../lib/upload.ts'
import { GUEST_MS, type StageContext } from '../../system/context.ts'
import { hasMenuBar } from '../../system/stages/grub.ts'

const SOON = { timeout: GUEST_MS, interval: 1000 }
/** Firmware and GRUB only look at the start of a drive, and a kernel has several megabytes. */
export const KERNEL_BYTES = 4 * 2 ** 20

export function rescueStage(context: StageContext): void {
  let vm: Vm
  const click = (name: string) =>
    context.visitor.page
      .getByRole('complementary', { name: 'Console tools' })
      .getByRole('button', { name, exact: true })
      .click()
  const confirmed = async (name: string, action = 'Reset') => {
    await click(name)
    await confirmInBrowser(context.visitor.page, action)
  }
  const counter = async (name: string) =>
    Number(new RegExp(`${name}=(\\d+)`).exec(await context.virsh(`domstats --block ${vm.id}`))?.[1] ?? 0)
  const bytesRead = async (device: 'disk' | 'cdrom') => {
    const index = (await context.virsh(`domblklist --details ${vm.id}`))
      .split('\n')
      .findIndex(line => line.includes(` ${device} `))
    return await counter(`block.${index}.rd.bytes`)
  }
  const isBios = () => vm.config.firmware === 'bios'
  const expectBoot = async (device: 'disk' | 'cdrom', cause: () => Promise<unknown>) => {
    const before = await bytesRead(device)
    await cause()
    if (device === 'cdrom' && isBios())
      return await expect.poll(async () => hasMenuBar(await context.visitor.canvas()), SOON).toBe(true)
    await expect.poll(() => bytesRead(device), SOON).toBeGreaterThan(before + KERNEL_BYTES)
  }
  const rebootInGuest = async () => {
    if (isBios()) return await context.visitor.page.keyboard.type('creboot\n', { delay: 200 })
    using serial = await ConsoleClient.open(context.api, vm.id, 'serial')
    await serial.prompt(GUEST_MS)
    await serial.command('sh busybox reboot -f', /reboot/)
  }

  describe('the rescue console', () => {
    beforeAll(async () => {
      await uploadImage(context.api, { name: 'rescue-bios', kind: 'iso', path: GUESTS.grubRescue })
      // Debian's GRUB rescue CD has no loader for UEFI.
      await uploadImage(context.api, { name: 'rescue-uefi', kind: 'iso', path: GUESTS.anywhere })
      await uploadImage(context.api, { name: 'system', kind: 'disk', path: GUESTS.anyHardware })
    })

    describe.each(['bios', 'uefi'] as const)('with %s firmware', firmware => {
      it('boots a CD once, and then the disk', async () => {
        const { page } = context.visitor
        vm = await context.createVm({
          name: firmware,
          firmware,
          bootOrder: ['disk'],
          disks: [{ sizeGiB: 1, bus: 'virtio', imageId: (await context.image('system')).id }],
          nics: [{ networkId: (await context.network('nat')).id, model: 'virtio' }],
        })
        await page.goto(`/vms/${vm.id}/console`)
        await click('Insert')
        await page.getByRole('combobox', { name: 'ISO image' }).fill('rescue')
        await page.getByRole('option', { name: `rescue-${firmware}` }).click()
        await page.getByRole('dialog').getByRole('button', { name: 'Insert' }).click()
        await expectBoot('cdrom', () => click('CD/DVD'))
        expect(await bytesRead('disk')).toBeLessThan(KERNEL_BYTES)
        await context.visitor.screenshot(`rescue console ${firmware}`)
        await expectBoot('disk', rebootInGuest)
        expect(await context.vm(firmware)).toMatchObject({ config: { bootOrder: ['disk'] }, state: { pending: [] } })
      }, 600_000)

      it('is restarted to boot from the network', async () => {
        const [, , bridge] = (await context.virsh(`domiflist ${vm.id}`)).split(/\s+/)
        const capture = `/tmp/${firmware}.packets`
        await context.run(`socat -u INTERFACE:${bridge} CREATE:${capture} >/dev/null 2>&1 &`)
        await confirmed('Network')
        // Only firmware calls itself that in its DHCP requests.
        await expect.poll(() => context.run(`grep -al PXEClient ${capture}`), SOON).toBe(capture)
        await expect.poll(async () => (await context.vm(firmware)).state.taskId, SOON).toBeNull()
      })

      it('is restarted with the boot menu, which applies a pending boot order', async () => {
        const { page } = context.visitor
        const changed = await context.api.change<Vm>('PATCH', `/api/v1/vms/${vm.id}`, { bootOrder: ['disk', 'cdrom'] })
        expect(changed.state.pending).toMatchObject([{ name: 'boot order' }])
        await confirmed('Boot menu')
        await expect.poll(() => context.virsh(`dumpxml ${vm.id}`), SOON).toContain('<bootmenu')
        await expect
          .poll(async () => (await context.vm(firmware)).state, SOON)
          .toMatchObject({ power: 'running', pending: [], taskId: null })
        expect(await context.virsh(`dumpxml --inactive ${vm.id}`)).not.toContain('<bootmenu')
        await confirmed('Stop', 'Stop')
        await page.getByText(`${firmware} is off`).waitFor()
      })
    })
  })
}
