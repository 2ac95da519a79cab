import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { GUEST_MS, type StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'

const MIB = 2 ** 20

/** Writes 8 MiB, and prints how many seconds that took. */
const WRITE =
  'sh a=$(cut -d. -f1 /proc/uptime); dd if=/dev/zero of=/dev/vdb bs=1M count=8 conv=fsync 2>/dev/null; b=$(cut -d. -f1 /proc/uptime); echo took=$((b-a)).'

/** Limits of a running guest, as libvirt, the kernel of the host and the guest report them. */
export function guestHardwareStage(context: StageContext): void {
  describe('the hardware of a running guest', () => {
    let vm: Vm
    const now = async () => await context.api.get<Vm>(`/api/v1/vms/${vm.id}`)
    const update = async (path: string, body: object) => {
      const change = { body, headers: { 'if-match': '*' }, timeoutMs: GUEST_MS }
      const answer = await context.api.call<Vm>('PATCH', `/api/v1/vms/${vm.id}${path}`, change)
      expect(answer.status, answer.bytes.toString()).toBe(200)
    }

    beforeAll(async () => {
      const image = await context.image('guest-disk')
      const disks = [image.id, null].map(imageId => ({ sizeGiB: 1, imageId, bus: 'virtio' as const }))
      vm = await context.createVm({ name: 'tuned', memoryMiB: 128, disks, start: true })
    }, 300_000)
    afterAll(async () => {
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
    }, 300_000)

    it('is limited, and released again', async () => {
      using serial = await guestConsole(context, vm)
      const disk = `/disks/${vm.config.disks[1]?.id}`
      const limitsOf = async () => {
        const lines = (await context.virsh(`blkdeviotune ${vm.id} vdb`)).split('\n').map(line => line.split(/\s*:\s*/))
        return Object.fromEntries(lines.map(([name = '', value]) => [name.trim(), Number(value)]))
      }
      const processor = () => context.run('cat /sys/fs/cgroup/machine.slice/*tuned*/libvirt/vcpu0/cpu.max')

      await update(disk, { limits: { mibPerSecond: 1, burstMibPerSecond: 2, iops: 500, burstIops: 1000 } })
      expect(await limitsOf()).toMatchObject({
        total_bytes_sec: MIB,
        total_bytes_sec_max: 2 * MIB,
        total_iops_sec: 500,
        total_iops_sec_max: 1000,
      })
      const [, seconds] = await serial.command(WRITE, /took=(\d+)\./, GUEST_MS)
      // The burst lasts for a second.
      expect(Number(seconds)).toBeGreaterThanOrEqual(5)
      await update('', { cpuLimitPercent: 50, cpuPriority: 'low' })
      const schedule = (await context.virsh(`schedinfo ${vm.id}`)).replace(/[ \t]+/g, '')
      for (const line of ['cpu_shares:25', 'vcpu_period:100000', 'vcpu_quota:50000']) expect(schedule).toContain(line)
      expect(await processor()).toBe('50000 100000')

      await update(disk, { limits: {} })
      await update('', { cpuLimitPercent: 100, cpuPriority: 'normal' })
      expect(await limitsOf()).toMatchObject({ total_bytes_sec: 0, total_bytes_sec_max: 0, total_iops_sec: 0 })
      expect(await processor()).toBe('max 100000')
      expect((await now()).state.pending).toEqual([])
    }, 300_000)
  })
}
