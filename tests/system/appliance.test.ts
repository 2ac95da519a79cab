import { afterAll, describe, expect, it } from 'vitest'
import type { StageContext } from './context.ts'
import { EmulatedMachine, emulated } from './emulated-machine.ts'
import { saveHost, savingHost, TO_BE_SAVED } from './saved-host.ts'
import { bootStage } from './stages/boot.ts'
import { bridgedStage } from './stages/bridged.ts'
import { firstVmStage } from './stages/first-vm.ts'
import { grubStage } from './stages/grub.ts'
import { guestStage } from './stages/guest.ts'
import { interfaceStage } from './stages/interface.ts'
import { keyboardStage } from './stages/keyboard.ts'
import { logsStage } from './stages/logs.ts'
import { managementNetworkStage } from './stages/management-network.ts'
import { operationsStage } from './stages/operations.ts'
import { outsideStage } from './stages/outside.ts'
import { powerStage } from './stages/power.ts'
import { rebootStage } from './stages/reboot.ts'
import { setupStage } from './stages/setup.ts'
import { KEEP, onAppliance } from './suite.ts'

let saving: AsyncDisposable | undefined

/** Tests that need a host that is set up wait for this one. */
async function boot(): Promise<EmulatedMachine> {
  saving = await savingHost()
  return await EmulatedMachine.boot('system', TO_BE_SAVED)
}

async function release(): Promise<void> {
  const held = saving
  saving = undefined
  await held?.[Symbol.asyncDispose]()
}
// In any case: the others boot one themselves then.
afterAll(release)

function savedStage(context: StageContext): void {
  describe('the host that is set up', () => {
    it('is saved for the tests that continue from here', async () => {
      if (saving === undefined) return
      try {
        expect(await context.api.get('/api/v1/setup')).toMatchObject({ required: false })
        await saveHost(emulated(context.machine))
      } finally {
        await release()
      }
    })
  })
}

/**
 * One appliance, booted from the built image, through everything that a new user does, a reboot, and its power button.
 */
onAppliance({
  title: 'the appliance',
  name: 'system',
  start: boot,
  stages: [
    ...[bootStage, setupStage, savedStage, firstVmStage, guestStage, bridgedStage, interfaceStage, logsStage],
    ...[operationsStage, outsideStage, grubStage, keyboardStage, managementNetworkStage, rebootStage],
    ...(KEEP ? [] : [powerStage]),
  ],
})
