import { afterAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import type { ConsoleClient } from '../../lib/console.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { type StageContext, TASK_MS } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { plugDisk, unplugDisk } from '../plugged-disk.ts'

const DISKS = ['small-disk', 'another-disk'] as const
const SUM = /\b([0-9a-f]{64})\b/
const MIB = 2 ** 20
/** The kernel lets writes wait for a minute before it says that there is no space. */
const NO_SPACE_MS = 180_000
/** For two gigabytes, and that minute. */
const FILL_MS = 600_000

/** A thin pool that is full, grows, and gets back what guests discard. Contents are compared by checksum. */
export function fullPoolStage(context: StageContext): void {
  describe('a thin pool without space', () => {
    let pool: Pool
    let vm: Vm
    let serial: ConsoleClient
    const plugged: string[] = []
    const plug = async (name: string) => {
      const disk = await plugDisk(context, name, 2048)
      plugged.push(name)
      return disk
    }
    const done = async (accepted: Promise<{ taskId: string }>) => await taskDone(context.api, await accepted, TASK_MS)
    const read = async () => await context.api.get<Pool>(`/api/v1/pools/${pool.id}`)
    /** Of the MiB from `from` on, as they are on the disk. */
    const sum = async (from: number, count: number) => {
      const command = `sh echo 3 >/proc/sys/vm/drop_caches; dd if=/dev/vda bs=1M skip=${from} count=${count} 2>/dev/null | sha256sum`
      return (await serial.command(command, SUM, TASK_MS))[1]
    }

    afterAll(async () => {
      serial?.close()
      for (const name of plugged) await unplugDisk(context, name)
    })

    it('pauses a guest that writes', async () => {
      const disk = await plug(DISKS[0])
      const source = { type: 'lvm-thin', disks: [disk.id] }
      const made = await context.api.post<{ taskId: string; resourceId: string }>('/api/v1/pools', {
        name: 'small',
        source,
      })
      await taskDone(context.api, made, TASK_MS)
      pool = await context.api.get<Pool>(`/api/v1/pools/${made.resourceId}`)
      const { id: cdromImageId } = await context.image('guest-iso')
      const disks = [{ sizeGiB: 1, imageId: null, bus: 'virtio' as const, poolId: pool.id }]
      vm = await context.createVm({ name: 'writer', memoryMiB: 128, cdromImageId, disks, start: true })
      serial = await guestConsole(context, vm)
      // Somebody else's volume takes the rest, which is quicker than a guest under emulation.
      const [group = '', thinPool = ''] = (
        await context.run('lvs --noheadings -o vg_name,lv_name --select segtype=thin-pool')
      )
        .trim()
        .split(/\s+/)
      await context.run(
        `lvcreate --type thin --virtualsize 4g --thinpool ${thinPool} --name filler ${group} && lvchange --activate y ${group}/filler`,
      )
      await context.run(`dd if=/dev/zero of=/dev/${group}/filler bs=4M oflag=direct || true`, FILL_MS)
      const fill =
        'sh dd if=/dev/urandom of=/tmp/kept bs=1M count=8 2>/dev/null; sha256sum /tmp/kept; dd if=/tmp/kept of=/dev/vda bs=1M seek=600 conv=fsync && echo written=$? &'
      const written = (await serial.command(fill, SUM, TASK_MS))[1]
      await context.expectPower(vm, 'paused', NO_SPACE_MS)
      expect((await context.api.get<Vm>(`/api/v1/vms/${vm.id}`)).state.problem).toMatch(/space/i)
      expect((await read()).state.problem).not.toBeNull()

      const more = await plug(DISKS[1])
      await done(context.api.post(`/api/v1/pools/${pool.id}/actions/add-disks`, { disks: [more.id] }))
      await context.expectPower(vm, 'running', 60_000)
      await until('the guest has written all', async () => serial.text.includes('written=0'), { deadlineMs: TASK_MS })
      expect(await sum(600, 8)).toBe(written)
      await context.run(`lvremove --yes ${group}/filler`)
    }, 1_500_000)

    it('gets back what the guest discards, and a larger disk keeps its content', async () => {
      const written = await sum(600, 8)
      await serial.command(
        'sh dd if=/dev/urandom of=/dev/vda bs=1M count=64 conv=fsync; echo filled',
        /\nfilled/,
        TASK_MS,
      )
      const used = async () =>
        Number(await context.run("lvs --noheadings -o data_percent --select 'lv_name=~raw|qcow2'"))
      const before = await used()
      await serial.command('sh blkdiscard -o 0 -l 67108864 /dev/vda; echo discarded', /\ndiscarded/, TASK_MS)
      await until('the space is free again', async () => (await used()) < before - 4, { deadlineMs: 60_000 })
      const [volumeId] = (await context.api.get<Vm>(`/api/v1/vms/${vm.id}`)).config.disks.map(disk => disk.volumeId)
      await context.api.change('PATCH', `/api/v1/volumes/${volumeId}`, { sizeBytes: 1536 * MIB })
      const size = async () => (await serial.command('sh cat /sys/block/vda/size', /\n(\d+)\s/, TASK_MS))[1]
      await until('the guest sees the new size', async () => Number(await size()) * 512 === 1536 * MIB, {
        deadlineMs: 60_000,
      })
      expect(await sum(600, 8)).toBe(written)
    }, 600_000)

    it('is removed with both of its disks', async () => {
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
      await done(context.api.change<{ taskId: string }>('DELETE', `/api/v1/pools/${pool.id}`))
      expect(await context.run('vgs --noheadings; pvs --noheadings')).toBe('')
    }, 300_000)
  })
}
