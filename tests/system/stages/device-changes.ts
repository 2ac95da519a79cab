import { beforeAll, describe, expect, it } from 'vitest'
import type { Alert } from '../../../mgmt/src/model/alerts/alert.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { SnapshotList } from '../../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { ConsoleClient } from '../../lib/console.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, type StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { guestImage } from '../guest-images.ts'

const IDENTITY = { biosUuid: '564d1c2a-7f3b-09e4-d1a0-5c6b7e8f9a0b', serialNumber: 'VMware-56 4d 1c 2a,7f' }
const [FIRST_MAC, SECOND_MAC] = ['00:50:56:aa:bb:01', '00:50:56:aa:bb:02']

/** What the guest sees. */
async function hardwareOf(serial: ConsoleClient) {
  const [text = '', biosUuid, serialNumber] = await serial.command(
    'hardware',
    /.*uuid=(\S+)\s+serial=([^\r\n]*)[\r\n]/s,
    GUEST_MS,
  )
  const nics = [...text.matchAll(/nic=\S+ driver=(\S+) pci=(\S+) mac=(\S+)/g)]
  return {
    disks: [...text.matchAll(/disk=\S+ driver=(\S+)/g)].map(([, driver]) => driver),
    nics: Object.fromEntries(nics.map(([, driver, pci, mac]) => [mac, { driver, pci }])),
    identity: { biosUuid, serialNumber },
  }
}

/** A guest on VMware's devices is switched to VirtIO and back, and gets other buses and models. */
export function deviceChangesStage(context: StageContext): void {
  describe('a guest with the devices of VMware', () => {
    let vm: Vm
    let path: string
    let networkId: string
    let first: Awaited<ReturnType<typeof hardwareOf>>
    const run = async (action: string, body?: object) =>
      await taskDone(context.api, await context.api.post(`${path}/actions/${action}`, body), context.taskMs)

    beforeAll(async () => {
      const { id: imageId } = await guestImage(context, {
        name: 'any-hardware',
        kind: 'disk',
        path: GUESTS.anyHardware,
      })
      networkId = (await context.network('nat')).id
      vm = await context.createVm({
        name: 'from-vmware',
        ...IDENTITY,
        disks: [
          { sizeGiB: 1, imageId, bus: 'pvscsi' },
          { sizeGiB: 1, imageId: null, bus: 'lsi-sas' },
        ],
        nics: [{ networkId, model: 'vmxnet3', mac: FIRST_MAC }],
        start: true,
      })
      path = `/api/v1/vms/${vm.id}`
    })

    it('sees them, and the temporary disk that prepares it for VirtIO', async () => {
      using serial = await guestConsole(context, vm)
      first = await hardwareOf(serial)
      expect(first).toMatchObject({
        disks: ['vmw_pvscsi', 'mptsas'],
        nics: { [FIRST_MAC]: { driver: 'vmxnet3' } },
        identity: IDENTITY,
      })
      await serial.command('write before', /stored/, GUEST_MS)
      await run('prepare-virtio', {})
      const hasDisk = async () => (await hardwareOf(serial)).disks.includes('virtio_blk')
      await until('the guest has a VirtIO disk', hasDisk, { deadlineMs: GUEST_MS })
    })

    // This precedes the snapshot of the switch: XFS lets QEMU write to an immutable overlay, which it does not preallocate.
    it('is paused with an alert while its storage fails, and then completes its write', async () => {
      const [file] = /\/srv\/\S+/.exec(await context.virsh(`domblklist ${vm.id}`)) ?? []
      using serial = await guestConsole(context, vm)
      const [, disk] = await serial.command('hardware', /disk=(\S+) driver=vmw_pvscsi.*serial=/s, GUEST_MS)
      // QEMU cannot allocate space in an immutable file, and others do not find it.
      await context.run(`mv ${file} ${file}.away && chattr +i ${file}.away`)
      const write = `sh dd if=/dev/urandom of=/dev/${disk} bs=4k seek=200000 count=1 conv=fsync; echo code=$?`
      const written = serial.command(write, /code=(\d+)\s/, 2 * GUEST_MS)
      await context.expectPower(vm, 'paused')
      const isRaised = async () =>
        (await context.api.get<{ items: Alert[] }>('/api/v1/alerts')).items.some(alert =>
          JSON.stringify(alert).includes('Paused by an I/O error'),
        )
      await until('an alert says why', isRaised, { deadlineMs: GUEST_MS })
      await context.run(`chattr -i ${file}.away && mv ${file}.away ${file}`)
      expect((await written)[1]).toBe('0')
      await context.expectPower(vm, 'running')
    })

    it('boots from VirtIO after the switch, with its data, its identity and its adapter in the same slot', async () => {
      await run('switch-to-virtio')
      using serial = await guestConsole(context, vm)
      expect(await hardwareOf(serial)).toEqual({
        disks: ['virtio_blk', 'virtio_blk'],
        nics: { [FIRST_MAC]: { ...first.nics[FIRST_MAC], driver: 'virtio_net' } },
        identity: IDENTITY,
      })
      expect((await serial.command('read', /note=(\S*)\s/, GUEST_MS))[1]).toBe('before')
      await serial.command('write after', /stored/, GUEST_MS)
    })

    it('is switched back without losing data, and boots from NVMe with UEFI and another adapter model', async () => {
      await context.act(vm.id, 'stop')
      const { currentId } = await context.api.get<SnapshotList>(`${path}/snapshots`)
      await context.api.post(`${path}/actions/undo-virtio`, { snapshotId: currentId })
      await context.api.call('PATCH', `${path}/disks/${vm.config.disks[0]?.id}`, { body: { bus: 'nvme' } })
      await context.api.change('PATCH', path, { firmware: 'uefi' })
      await context.api.call('PATCH', `${path}/nics/${vm.config.nics[0]?.id}`, { body: { model: 'e1000' } })
      await context.act(vm.id, 'start')
      using serial = await ConsoleClient.open(context.api, vm.id, 'serial')
      // A key that is pressed earlier opens the menu of the firmware.
      await serial.expect(/BdsDxe.*LQX-GUEST-READY/s, GUEST_MS)
      await serial.prompt(GUEST_MS)
      expect(await hardwareOf(serial)).toMatchObject({
        disks: ['mptsas', 'nvme'],
        nics: { [FIRST_MAC]: { ...first.nics[FIRST_MAC], driver: 'e1000' } },
      })
      // The guest's own command would look on its SCSI disk.
      const note = "sh echo note=$(dd if=/dev/nvme0n1 skip=1048576 count=1 2>/dev/null | tr -d '\\000')"
      expect((await serial.command(note, /\nnote=(\S*)\s/, GUEST_MS))[1]).toBe('after')

      await context.api.post(`${path}/nics`, { networkId, model: 'vmxnet3', mac: SECOND_MAC })
      const hasAdapter = async () => (await hardwareOf(serial)).nics[SECOND_MAC]?.driver === 'vmxnet3'
      await until('the guest has the added adapter', hasAdapter, { deadlineMs: GUEST_MS })
      await context.act(vm.id, 'stop')
    })
  })
}
