import { describe, expect, it } from 'vitest'
import { ConsoleClient } from '../../lib/console.ts'
import { GUESTS } from '../../lib/paths.ts'
import { uploadImage } from '../../lib/upload.ts'
import type { StageContext } from '../context.ts'

/** A guest under emulation inside an emulated appliance needs about a quarter of an hour. */
const SLOW_MS = 1_800_000

/** UEFI firmware, which an emulated host can only run without hardware virtualisation (see the README here). */
export function uefiStage(context: StageContext): void {
  describe('a guest with UEFI firmware, without hardware virtualisation', () => {
    it(
      'boots from its ISO',
      async () => {
        const image = await uploadImage(context.api, { name: 'anywhere', kind: 'iso', path: GUESTS.anywhere })
        const vm = await context.createVm({
          name: 'uefi',
          firmware: 'uefi',
          hardwareVirtualisation: false,
          cdromImageId: image.id,
          start: true,
        })
        const xml = await context.virsh(`dumpxml ${vm.id}`)
        expect(xml).toMatch(/<domain type='qemu'/)
        expect(xml).toMatch(/<nvram|firmware='efi'/)
        const serial = await ConsoleClient.open(context.api, vm.id, 'serial')
        try {
          await serial.expect(/LQX-GUEST-READY/, SLOW_MS)
        } finally {
          serial.close()
        }
        await context.act(vm.id, 'stop')
        await context.deleteVm(vm.id)
        expect(await context.run('ls /var/lib/libvirt/qemu/nvram')).not.toContain('uefi')
      },
      SLOW_MS + 300_000,
    )
  })
}
