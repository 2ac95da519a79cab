import { afterAll, beforeAll, describe, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { ConsoleClient } from '../../lib/console.ts'
import { GUESTS } from '../../lib/paths.ts'
import type { StageContext } from '../context.ts'
import { buildGuest, guestImage } from '../guest-images.ts'

/** Guests with UEFI firmware run without hardware virtualisation here (see the README), and take minutes to boot. */
const SLOW_MS = 1_200_000
const VARIABLE = '/sys/firmware/efi/efivars/SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c'

/**
 * Firmware of a guest that only boots what is signed. On an emulated host, that guest is emulated twice, and Linux
 * does not boot within ten minutes.
 */
export function secureGuestStage(context: StageContext, { bootsLinux = true } = {}): void {
  describe('Secure Boot of a guest', () => {
    let vm: Vm

    beforeAll(async () => {
      const image = await guestImage(context, { name: 'anywhere', kind: 'iso', path: GUESTS.anywhere })
      vm = await context.createVm({
        name: 'secure',
        firmware: 'uefi',
        secureBoot: true,
        hardwareVirtualisation: false,
        bootOrder: ['cdrom'],
        cdromImageId: image.id,
        start: true,
      })
    }, 2_400_000)
    afterAll(async () => {
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
    }, 300_000)

    it('refuses a boot loader without a signature', async () => {
      using serial = await ConsoleClient.open(context.api, vm.id, 'serial')
      await serial.expect(/Access Denied|Security Violation/i, SLOW_MS)
    }, 1_500_000)

    if (!bootsLinux) return
    it('boots a signed one, and reports to the system that it is on', async () => {
      await buildGuest('hardware')
      const image = await guestImage(context, { name: 'hardware', kind: 'iso', path: GUESTS.hardware })
      await context.act(vm.id, 'stop')
      await context.api.change('PATCH', `/api/v1/vms/${vm.id}`, { cdromImageId: image.id })
      await context.act(vm.id, 'start')
      using serial = await ConsoleClient.open(context.api, vm.id, 'serial')
      await serial.expect(/LQX-GUEST-READY/, SLOW_MS)
      // Four bytes of attributes, and the value.
      const read = `mount -t efivarfs efivarfs /sys/firmware/efi/efivars; echo secure=$(od -An -tu1 ${VARIABLE}).`
      await serial.command(`sh ${read}`, /secure=[\d ]+ 1\./, SLOW_MS)
    }, 1_500_000)
  })
}
