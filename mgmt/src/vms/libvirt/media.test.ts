import { expect, test } from 'vitest'
import { VirshError } from '../../system/libvirt/virsh-error.ts'
import { testSpec } from '../../testing/domain-spec.ts'
import { buildDomain } from '../domain-xml/build.ts'
import { changeMedia } from './media.ts'

const spec = testSpec()
const ON_INSERT = "unable to execute QEMU command 'blockdev-insert-medium': Tray of the device is not open"
const ON_REMOVE = "unable to execute QEMU command 'blockdev-remove-medium': Tray of device 'ua-cdrom' is not open"

function failingWith(reasons: string[]) {
  const devices: string[] = []
  return {
    devices,
    dumpXml: async () => buildDomain(spec),
    async updateDevice(_id: string, device: string) {
      const reason = reasons.shift()
      if (reason !== undefined) throw new VirshError('update-device', reason)
      devices.push(device)
    },
  }
}

test('the medium is changed although a booting guest closes the tray', async () => {
  const virsh = failingWith([ON_REMOVE, ON_INSERT])
  await changeMedia(virsh, spec.id, '/images/tools.iso')
  expect(virsh.devices).toEqual([expect.stringContaining('/images/tools.iso')])
})

test('a guest that always closes the tray is reported', async () => {
  const virsh = failingWith(Array(100).fill(ON_INSERT))
  await expect(changeMedia(virsh, spec.id, null)).rejects.toThrow('keeps closing the tray')
})

test('other errors are not retried', async () => {
  const virsh = failingWith(['domain is not running'])
  await expect(changeMedia(virsh, spec.id, null)).rejects.toThrow('power state has just changed')
  expect(virsh.devices).toEqual([])
})
