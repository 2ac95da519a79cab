import { afterAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import type { SnapshotList } from '../../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import type { ConsoleClient } from '../../lib/console.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { type StageContext, TASK_MS } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { plugDisk, unplugDisk } from '../plugged-disk.ts'

const DISK = 'lvm-thin'
const SUM = /\b([0-9a-f]{64})\b/

/** Before that, a write would create a file of this name. */
const untilGuestHas = (serial: ConsoleClient, disk: string) =>
  until(`the guest has ${disk}`, () => serial.command('disks', RegExp(`${disk} \\d`), 2_000), { deadlineMs: 60_000 })

/** A pool on a disk that is plugged in, with a guest that writes to it, and compares. */
export function lvmThinStage(context: StageContext): void {
  describe('a thin pool of LVM', () => {
    let pool: Pool
    let vm: Vm
    let written: string | undefined
    const done = async (accepted: Promise<{ taskId: string }>) => await taskDone(context.api, await accepted, TASK_MS)
    const path = () => `/api/v1/vms/${vm.id}/snapshots`
    const sum = async (serial: ConsoleClient) =>
      (
        await serial.command('sh echo 3 >/proc/sys/vm/drop_caches; head -c 4194304 /dev/vda | sha256sum', SUM, TASK_MS)
      )[1]
    const fill = async (serial: ConsoleClient) => {
      await serial.command(
        'sh dd if=/dev/urandom of=/dev/vda bs=1M count=4 conv=fsync; echo filled',
        /\nfilled/,
        TASK_MS,
      )
      return await sum(serial)
    }

    afterAll(() => unplugDisk(context, DISK))

    it('is created on a blank disk', async () => {
      const disk = await plugDisk(context, DISK, 3072)
      const source = { type: 'lvm-thin', disks: [disk.id] }
      await done(context.api.post('/api/v1/pools', { name: 'thin', source }))
      const { items } = await context.api.get<{ items: Pool[] }>('/api/v1/pools')
      const made = items.find(({ name }) => name === 'thin')
      expect(made?.state).toMatchObject({ status: 'online', content: ['volumes'], problem: null })
      if (made !== undefined) pool = made
    }, 300_000)

    it('has the disk of a VM, with snapshots', async () => {
      const { id: cdromImageId } = await context.image('guest-iso')
      const disks = [{ sizeGiB: 1, imageId: null, bus: 'virtio' as const, poolId: pool.id }]
      vm = await context.createVm({ name: 'thin', memoryMiB: 128, cdromImageId, disks, start: true })
      expect(await context.virsh(`domblklist ${vm.id}`)).toContain('/dev/limiquantix-')
      using serial = await guestConsole(context, vm)
      written = await fill(serial)
      await done(context.api.post(path(), { name: 'then' }))
      expect(await fill(serial)).not.toBe(written)
    }, 600_000)

    it("returns the guest's old data, and keeps one volume when the snapshot is deleted", async () => {
      const [snapshot] = (await context.api.get<SnapshotList>(path())).items
      await done(context.api.post(`${path()}/${snapshot?.id}/actions/revert`, { discardCurrentState: true }))
      using serial = await guestConsole(context, vm)
      expect(await sum(serial)).toBe(written)
      await done(context.api.call<{ taskId: string }>('DELETE', `${path()}/${snapshot?.id}`).then(({ body }) => body))
      expect(await sum(serial)).toBe(written)
      expect(await context.run("lvs --noheadings -o lv_name | grep -c '\\.raw\\|\\.qcow2'")).toBe('1')
    }, 600_000)

    it('moves a volume to a pool of files while its guest runs, with its content', async () => {
      const small = { name: 'moves', sizeBytes: 16 * 2 ** 20, poolId: pool.id }
      const made = await context.api.post<{ taskId: string; resourceId: string }>('/api/v1/volumes', small)
      await taskDone(context.api, made, TASK_MS)
      const { resourceId: volumeId } = made
      await done(context.api.post(`/api/v1/vms/${vm.id}/disks`, { volumeId, bus: 'virtio' }))
      using serial = await guestConsole(context, vm)
      await untilGuestHas(serial, 'vdb')
      const fillIt = 'sh dd if=/dev/urandom of=/dev/vdb bs=1M count=16 conv=fsync; echo filled'
      await serial.command(fillIt, /\nfilled/, TASK_MS)
      const sumIt = 'sh echo 3 >/proc/sys/vm/drop_caches; sha256sum </dev/vdb'
      const [, before] = await serial.command(sumIt, SUM, TASK_MS)
      const { items } = await context.api.get<{ items: Pool[] }>('/api/v1/pools')
      const poolId = items.find(({ state }) => state.default)?.id
      await done(context.api.post(`/api/v1/volumes/${volumeId}/actions/move`, { poolId }))
      expect(await context.virsh(`domblklist ${vm.id}`)).toContain(`/srv/local/volumes/${volumeId}`)
      expect((await serial.command(sumIt, SUM, TASK_MS))[1]).toBe(before)
    }, 600_000)

    it('copies the disk of the running guest, which continues to write', async () => {
      const volumeId = vm.config.disks[0]?.volumeId
      using serial = await guestConsole(context, vm)
      const before = await sum(serial)
      const made = await context.api.post<{ taskId: string; resourceId: string }>(
        `/api/v1/volumes/${volumeId}/actions/clone`,
        { name: 'thin-clone' },
      )
      await taskDone(context.api, made, TASK_MS)
      expect(await fill(serial)).not.toBe(before)
      const clone = await context.run(`ls /dev/limiquantix-*/${made.resourceId}.1.raw`)
      expect(await context.run(`head -c 4194304 ${clone.trim()} | sha256sum`)).toContain(before)
      await done(context.api.change<{ taskId: string }>('DELETE', `/api/v1/volumes/${made.resourceId}`))
      await context.emptyBin()
    }, 600_000)

    it('takes over a volume that was created with LVM, with its content', async () => {
      const group = (await context.run('vgs --noheadings -o vg_name')).trim()
      await context.run(`lvcreate -y -V 64m --thinpool ${group}/pool -n vm-100-disk-0`)
      const device = `/dev/${group}/vm-100-disk-0`
      await context.run(`dd if=/dev/urandom of=${device} bs=1M count=8 conv=fsync`)
      const [, before] = SUM.exec(await context.run(`sha256sum ${device}`)) ?? []
      const path = `/api/v1/pools/${pool.id}/actions/import-volumes`
      const take = () => context.api.call<{ taskId: string }>('POST', path, { body: { names: ['vm-100-disk-0'] } })
      const user = await context.run(`tail -f /dev/null <${device} >/dev/null 2>&1 & echo $!`)
      expect((await take()).status).toBe(409)
      await context.run(`kill ${user}`)
      await until(
        'it is free',
        async () => (await context.run(`lvs --noheadings -o lv_device_open ${device}`)) === '',
        { deadlineMs: TASK_MS },
      )
      await done(take().then(({ body }) => body))
      const { items } = await context.api.get<{ items: { id: string; name: string }[] }>('/api/v1/volumes')
      const volumeId = items.find(({ name }) => name === 'vm-100-disk-0')?.id
      await done(context.api.post(`/api/v1/vms/${vm.id}/disks`, { volumeId, bus: 'virtio' }))
      using serial = await guestConsole(context, vm)
      await untilGuestHas(serial, 'vdc')
      expect((await serial.command('sh sha256sum </dev/vdc', SUM, TASK_MS))[1]).toBe(before)
    }, 600_000)

    it('is removed, and its disk is blank again', async () => {
      await context.act(vm.id, 'stop')
      await context.deleteVmAndVolumes(vm.id)
      await done(context.api.change<{ taskId: string }>('DELETE', `/api/v1/pools/${pool.id}`))
      expect(await context.run('vgs --noheadings')).toBe('')
    }, 300_000)
  })
}
