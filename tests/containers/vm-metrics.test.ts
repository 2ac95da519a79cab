import { expect, it } from 'vitest'
import type { Metrics } from '../../mgmt/src/core/api/common.schema.ts'
import { GUESTS } from '../lib/paths.ts'
import { GUEST_MS, type StageContext } from '../system/context.ts'
import { guestConsole } from '../system/guest-console.ts'
import { guestImage } from '../system/guest-images.ts'
import { onContainer } from './lab/suite.ts'

/** Each series with the counter of libvirt that it must add up to. */
const COUNTERS = {
  diskReadBytesPerSecond: /^ *block\.\d+\.rd\.bytes=(\d+)/gm,
  netTxBytesPerSecond: /^ *net\.\d+\.tx\.bytes=(\d+)/gm,
}
const LOAD = [
  'dd if=/dev/vda of=/dev/null bs=64k count=64 iflag=direct',
  // Nothing replies to a broadcast, so the two directions differ.
  'ip link set eth0 up',
  'ip address add 192.0.2.1/24 dev eth0',
  'ping -q -c 5 -W 1 -s 60000 192.0.2.255',
]

/** The service reads most counters from the kernel; libvirt is the second channel. */
export function vmMetricsStage(context: StageContext): void {
  it('shows what a guest reads and sends after it was idle, as libvirt counts it', async () => {
    const image = await guestImage(context, { name: 'any-hardware', kind: 'disk', path: GUESTS.anyHardware })
    const vm = await context.createVm({
      name: 'measured',
      disks: [{ sizeGiB: 1, imageId: image.id, bus: 'virtio' }],
      nics: [{ networkId: 'nat', model: 'virtio' }],
      start: true,
    })
    using serial = await guestConsole(context, vm)
    const metrics = () => context.api.get<Metrics>(`/api/v1/vms/${vm.id}/metrics?seconds=1800`)
    const lastReads = async () => (await metrics()).series.diskReadBytesPerSecond?.slice(-3)
    await expect.poll(lastReads).toEqual([0, 0, 0])
    const since = (await metrics()).timestamps.at(-1) ?? 0
    const before = await context.virsh(`domstats --raw ${vm.id}`)
    await serial.command(`sh ${LOAD.join('; ')}; echo loaded=$((1))`, /loaded=1/, GUEST_MS)
    const after = await context.virsh(`domstats --raw ${vm.id}`)

    for (const [name, pattern] of Object.entries(COUNTERS)) {
      const counted = (stats: string) => [...stats.matchAll(pattern)].reduce((sum, [, n]) => sum + Number(n), 0)
      const increase = counted(after) - counted(before)
      expect(increase, name).toBeGreaterThan(250_000)
      const share = async () => {
        const { timestamps, series } = await metrics()
        const bytes = timestamps.map((time, at) =>
          time > since ? (series[name]?.[at] ?? 0) * (time - (timestamps[at - 1] ?? time)) : 0,
        )
        return bytes.reduce((sum, each) => sum + each, 0) / increase
      }
      // Timestamps are whole seconds.
      await expect.poll(share, { message: name }).toSatisfy((value: number) => value > 0.7 && value < 1.3)
    }
    const { series } = await metrics()
    expect(Math.max(...(series.cpuPercent ?? []).map(Number))).toBeGreaterThan(0)
    expect(series.memoryUsedMiB?.at(-1)).toBeGreaterThan(8)
  })

  it('follows and samples it after a restart of libvirtd', async () => {
    const vm = await context.vm('measured')
    await context.run('systemctl restart libvirtd')
    // A new connection causes up to three reads of all VMs. Only events can report the further changes in time.
    for (let round = 0; round < 2; round++) {
      await context.virsh(`suspend ${vm.id}`)
      await context.expectPower(vm, 'paused')
      await context.virsh(`resume ${vm.id}`)
      await context.expectPower(vm, 'running')
    }
    await expect.poll(async () => (await context.vm('measured')).state.cpuPercent).not.toBeNull()
    await context.act(vm.id, 'stop')
    await context.deleteVm(vm.id)
  })
}

onContainer({ title: 'the metrics of a VM', name: 'vm-metrics', stages: [vmMetricsStage] })
