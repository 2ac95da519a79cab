import { describe, expect, it } from 'vitest'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import { createFromIso, screenInBrowser } from '../../lib/flows.ts'
import { GUESTS } from '../../lib/paths.ts'
import { GUEST_MS, type StageContext, TASK_MS } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { expectSameScreen } from '../screens.ts'

/** The first steps of every user, with all defaults: an ISO, the button, the screen. */
export function firstVmStage(context: StageContext): void {
  describe('the first VM, with all defaults', () => {
    it('boots from an ISO, and its screen is in the browser', async () => {
      const { visitor } = context
      await createFromIso(visitor, GUESTS.anywhere, TASK_MS)
      // The booting guest leaves an emulated host little of its one processor.
      await screenInBrowser(visitor, 'anywhere', { colours: 2, deadlineMs: 3 * GUEST_MS })
      const vm = await context.vm('anywhere')
      await context.expectPower(vm, 'running')
      // Until it has booted, the screen changes between two screenshots.
      using _started = await guestConsole(context, vm)
      await expectSameScreen(context, vm.id)
      await visitor.screenshot('system first VM')
    }, 1_200_000)

    it('has settings that the host supports', async () => {
      const isEmulated = (await context.run('systemd-detect-virt || true')) === 'qemu'
      const [host] = (await context.api.get<{ items: Host[] }>('/api/v1/hosts')).items
      expect(host?.state.virtualisation).toBe(isEmulated ? 'emulated' : 'hardware')
      const { config } = await context.vm('anywhere')
      expect(config).toMatchObject({ firmware: isEmulated ? 'bios' : 'uefi', hardwareVirtualisation: true })
      if (!isEmulated) return
      // This would crash the emulator, and the appliance with it.
      const body = { name: 'fatal', firmware: 'uefi', hardwareVirtualisation: true, start: true }
      const refusal = await context.api.call('POST', '/api/v1/vms', { body })
      expect(refusal).toMatchObject({ status: 400, body: { code: 'invalid_request', details: { field: 'firmware' } } })
    })

    it('is stopped and deleted', async () => {
      const vm = await context.vm('anywhere')
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
    })
  })
}
