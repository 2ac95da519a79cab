import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Lease } from '../../../mgmt/src/network/network.schema.ts'
import { saveArtifact } from '../../lib/artifacts.ts'
import { ConsoleClient } from '../../lib/console.ts'
import { GUESTS } from '../../lib/paths.ts'
import { type StageContext, TASK_MS } from '../context.ts'
import { buildGuest, guestImage } from '../guest-images.ts'

/** Unpacks a large initramfs under emulation. */
const BOOT_MS = 900_000
const STEP_MS = 600_000
/** In the order in which it asks. Each has a usable answer. */
const QUESTIONS = [
  /Select your location/,
  /Configure the keyboard/,
  /Please enter the hostname/,
  /Domain name:/,
  /Choose a mirror of the Debian archive/,
]

/** Debian's installer, as a new user starts it: from an uploaded ISO, with the presets for Linux. */
export function installerStage(context: StageContext): void {
  describe("Debian's network installer", () => {
    let vm: Vm

    beforeAll(async () => {
      await buildGuest('installer')
      const image = await guestImage(context, { name: 'debian-installer', kind: 'iso', path: GUESTS.installer })
      const { id: networkId } = await context.network('nat')
      vm = await context.createVm({
        name: 'installing',
        guestType: 'linux',
        memoryMiB: 1024,
        cdromImageId: image.id,
        start: true,
        disks: [{ sizeGiB: 4, imageId: null, bus: 'virtio' }],
        nics: [{ networkId, model: 'virtio' }],
      })
    }, 2_400_000)
    afterAll(async () => {
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
    }, 300_000)

    it('boots, configures its network by DHCP, and asks for a mirror', async () => {
      using serial = await ConsoleClient.open(context.api, vm.id, 'serial')
      await serial.expect(/Select a language/, BOOT_MS)
      for (const question of QUESTIONS) await serial.command('', question, STEP_MS)
      const { addresses } = (await context.api.get<Vm>(`/api/v1/vms/${vm.id}`)).state
      const { id } = await context.network('nat')
      const leases = await context.api.get<{ items: Lease[] }>(`/api/v1/networks/${id}/leases`)
      const lease = leases.items.find(({ mac }) => mac === vm.config.nics[0]?.mac)
      expect(addresses).toEqual([lease?.address])
      const screen = await context.api.call('GET', `/api/v1/vms/${vm.id}/screenshot`, { timeoutMs: TASK_MS })
      expect(screen.status).toBe(200)
      saveArtifact('debian-installer.png', screen.bytes)
    }, 3_600_000)
  })
}
