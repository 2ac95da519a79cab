import { expect, it } from 'vitest'
import { FLOOR_LEVEL, SUPPORTED_LEVEL } from '../../mgmt/src/core/level/level.rules.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { GUESTS } from '../lib/paths.ts'
import { uploadImage } from '../lib/upload.ts'
import { hostPath } from './changes.ts'
import { StageContext } from './context.ts'
import { guestConsole } from './guest-console.ts'
import { updateTo } from './host-update.ts'
import { onHosts } from './on-hosts.ts'
import { releasedImage } from './released-image.ts'
import { BUSY_MS } from './three-hosts.ts'
import { builtVersion, makeCompleteBundle } from './update.images.ts'

const timeout = 4 * BUSY_MS
let bundle = ''
const prepare = async () => {
  bundle = await makeCompleteBundle()
}

onHosts(
  'a standalone host of the first release',
  hosts => {
    const context = new StageContext()
    let vm: Vm

    it('gets a VM that writes to its disk', { timeout }, async () => {
      Object.assign(context, { api: hosts.api, machine: hosts.first, taskMs: BUSY_MS })
      const { id: imageId } = await uploadImage(hosts.api, { name: 'guest', kind: 'disk', path: GUESTS.disk })
      const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const }]
      vm = await context.createVm({ name: 'early', memoryMiB: 128, disks, start: true })
      {
        using serial = await guestConsole(context, vm)
        await serial.command('write early was here', /stored/, BUSY_MS)
      }
      await context.act(vm.id, 'stop')
    })

    it('skips the releases in between, and starts the VM with its data', { timeout }, async () => {
      await updateTo(context, await builtVersion(), bundle)
      const update = `${await hostPath(context)}/update`
      expect(await context.api.get(update)).toMatchObject({
        level: { current: FLOOR_LEVEL },
        other: { obstacle: expect.stringContaining('supports only feature level 1') },
      })
      await context.act(vm.id, 'start')
      using serial = await guestConsole(context, vm)
      await serial.command('read', /early was here/, BUSY_MS)
      expect(await context.api.post(`${update}/actions/confirm`)).toMatchObject({ level: { current: SUPPORTED_LEVEL } })
    })
  },
  { prepare, image: () => releasedImage('6198db09') },
)
