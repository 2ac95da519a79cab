import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { type StageContext, TASK_MS } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { guestImage } from '../guest-images.ts'
import { prepareTpm, readFromTpm, storeInTpm } from '../guest-tpm.ts'
import { SERVICE, waitForRestart } from '../kill-service.ts'

/** What a guest stores in its TPM stays there, and with this VM. */
export function tpmStage(context: StageContext): void {
  describe('the TPM of a guest', () => {
    let vm: Vm
    const stored = async () => {
      using serial = await guestConsole(context, vm)
      return await readFromTpm(serial)
    }

    beforeAll(async () => {
      const image = await guestImage(context, { name: 'guest-iso', kind: 'iso', path: GUESTS.iso })
      const disks = [{ sizeGiB: 1, imageId: null, bus: 'virtio' as const }]
      vm = await context.createVm({ name: 'sealed', cdromImageId: image.id, disks, tpm: true, start: true })
    }, 600_000)
    afterAll(async () => {
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
    }, 300_000)

    it('keeps its content when the service restarts, and then the VM', async () => {
      {
        using serial = await guestConsole(context, vm)
        await prepareTpm(serial)
        await storeInTpm(serial, 'kept')
      }
      const before = await context.run(SERVICE)
      await context.run('systemctl restart limiquantixd', 300_000)
      await waitForRestart(context, before)
      await context.expectPower(vm, 'running')
      expect(await stored()).toBe('kept')
      await context.act(vm.id, 'stop')
      await context.act(vm.id, 'start')
      expect(await stored()).toBe('kept')
    }, 900_000)

    it('is a new one in a clone', async () => {
      const wanted = { name: 'sealed-clone', linked: true, start: true }
      const accepted = await context.api.post<{ taskId: string }>(`/api/v1/vms/${vm.id}/actions/clone`, wanted)
      await taskDone(context.api, accepted, TASK_MS)
      const clone = await context.vm(wanted.name)
      {
        using serial = await guestConsole(context, clone)
        await expect(readFromTpm(serial)).rejects.toThrow('the TPM of the guest responds')
        await prepareTpm(serial)
        await storeInTpm(serial, 'own')
        expect(await readFromTpm(serial)).toBe('own ')
      }
      expect(await stored()).toBe('kept')
      await context.act(clone.id, 'stop')
      await context.deleteVm(clone.id)
    }, 900_000)
  })
}
