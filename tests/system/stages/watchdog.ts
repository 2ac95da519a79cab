import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { GUEST_MS, type StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { buildGuest, guestImage } from '../guest-images.ts'

/** A guest feeds its watchdog, and stops. It acts when ten seconds have passed twice. */
export function watchdogStage(context: StageContext): void {
  describe('the watchdog of a guest', () => {
    let vm: Vm

    beforeAll(async () => {
      await buildGuest('hardware')
      const image = await guestImage(context, { name: 'hardware', kind: 'iso', path: GUESTS.hardware })
      vm = await context.createVm({ name: 'watched', cdromImageId: image.id, start: true })
    }, 2_400_000)
    afterAll(async () => {
      await context.act(vm.id, 'stop').catch(() => {})
      await context.deleteVm(vm.id)
    }, 300_000)

    it('resets it when it is no longer fed, and not before', async () => {
      using serial = await guestConsole(context, vm)
      const feed = 'exec 3>/dev/watchdog; for i in $(seq 30); do echo >&3; sleep 1; done'
      const from = serial.text.length
      await serial.command(`sh ${feed}; echo fed`, /\nfed/, GUEST_MS)
      expect(serial.text.slice(from)).not.toContain('LQX-GUEST-READY')
      await serial.expect(/LQX-GUEST-READY/, GUEST_MS, serial.text.length)
      await context.expectPower(vm, 'running')
    }, 600_000)

    it.each([
      ['pause', 'paused', /^Paused by its watchdog/],
      ['poweroff', 'crashed', /^It was powered off by its watchdog/],
    ] as const)(
      'can %s it instead',
      async (watchdog, power, problem) => {
        if ((await context.api.get<Vm>(`/api/v1/vms/${vm.id}`)).state.power !== 'crashed')
          await context.act(vm.id, 'stop')
        await context.api.change('PATCH', `/api/v1/vms/${vm.id}`, { watchdog })
        await context.act(vm.id, 'start')
        using serial = await guestConsole(context, vm)
        await serial.command('sh echo >/dev/watchdog; echo hangs', /\nhangs/)
        await context.expectPower(vm, power, GUEST_MS)
        const { state } = await context.api.get<Vm>(`/api/v1/vms/${vm.id}`)
        expect(state.problem).toMatch(problem)
      },
      600_000,
    )
  })
}
