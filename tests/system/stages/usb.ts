import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Inventory } from '../../../mgmt/src/host/hardware/inventory.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, type StageContext } from '../context.ts'
import { emulated } from '../emulated-machine.ts'
import { guestConsole } from '../guest-console.ts'
import { buildGuest, guestImage } from '../guest-images.ts'
import { UsbDrive } from '../usb-drive.ts'

const NOTE = 'from outside'
const REPLY = 'from the guest'
/** Between the file and the end of the drive. */
const REPLY_SECTOR = 100_000

/** A USB drive is plugged into the host, used by a guest, and used by the host again. */
export function usbStage(context: StageContext): void {
  describe('a USB device of the host', () => {
    let vm: Vm
    const soon = { deadlineMs: GUEST_MS, everyMs: 1_000 }
    /** The drive as the host sees it; undefined while a guest has it. */
    const onHost = async () => (await context.run('ls /dev/disk/by-id/usb-QEMU*0:0 2>/dev/null || true')) || undefined
    const give = async (usbDevices: Vm['config']['usbDevices']) => {
      const shown = await context.api.change<Vm>('PATCH', `/api/v1/vms/${vm.id}`, { usbDevices })
      expect(shown.state.pending).toEqual([])
    }

    beforeAll(async () => {
      await buildGuest('hardware')
      const image = await guestImage(context, { name: 'hardware', kind: 'iso', path: GUESTS.hardware })
      vm = await context.createVm({ name: 'plugged', cdromImageId: image.id, start: true })
      const drive = await UsbDrive.make('guest-proof', { 'note.txt': Buffer.from(NOTE) })
      await drive.layBeside(emulated(context.machine))
      await drive.plugInto(emulated(context.machine))
      await until('the host has the drive', onHost, soon)
    }, 2_400_000)
    afterAll(async () => {
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
    }, 300_000)

    it('is used by a running guest, and by the host again when it is taken away', async () => {
      const [host] = (await context.api.get<{ items: Host[] }>('/api/v1/hosts')).items
      const listed = async () =>
        (await context.api.get<Inventory>(`/api/v1/hosts/${host?.id}/hardware`)).usb.find(({ name }) =>
          /HARDDRIVE/.test(name ?? ''),
        )
      const { vendorId, productId } = await until('it is listed', listed, soon)
      using serial = await guestConsole(context, vm)
      await serial.command('sh echo disks=$(ls /sys/block | grep -c sd).', /disks=0\./)
      await give([{ vendorId, productId }])
      await until('the guest has it', () => serial.command('sh ls /sys/block', /\bsda\b/, 3_000), soon)
      expect(await onHost()).toBeUndefined()
      await serial.command(`sh echo "read=$(head -c 1048576 /dev/sda | grep -ao '${NOTE}')"`, RegExp(`read=${NOTE}`))
      const write = `printf '${REPLY}' | dd of=/dev/sda bs=512 seek=${REPLY_SECTOR} conv=fsync 2>/dev/null`
      await serial.command(`sh ${write}; echo written=$?`, /written=0/)

      await give([])
      const isGone = () => serial.command('sh echo disks=$(ls /sys/block | grep -c sd).', /disks=0\./, 3_000)
      await until('the guest no longer has it', isGone, soon)
      const drive = await until('the host has it again', onHost, soon)
      expect(await context.run(`dd if=${drive} bs=512 skip=${REPLY_SECTOR} count=1 2>/dev/null | tr -d '\\0'`)).toBe(
        REPLY,
      )
    }, 900_000)
  })
}
