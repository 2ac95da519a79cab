import { describe, it } from 'vitest'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, type StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'

/** The last stage: the machine powers off, as by a press of its own power button. */
export function powerStage(context: StageContext): void {
  describe('the power button of the machine', () => {
    it('asks the guests to shut down before the host does', async () => {
      const { machine } = context
      const vm = await context.vm('guest')
      await context.expectPower(vm, 'running', GUEST_MS)
      using serial = await guestConsole(context, vm)
      const from = serial.text.length
      await machine.pressPowerButton()
      await serial.expect(/LQX-GUEST-POWER-BUTTON/, GUEST_MS, from)
      await until('the machine is off', async () => !(await machine.isRunning()), { deadlineMs: 180_000 })
    }, 600_000)
  })
}
