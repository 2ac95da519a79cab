import { describe, expect, it } from 'vitest'
import { DiskBus, NicModel } from '../../../mgmt/src/model/vms/devices.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { disksOn, testSpec } from '../../../mgmt/src/testing/domain-spec.ts'
import { buildDomain } from '../../../mgmt/src/vms/domain-xml/build.ts'
import { withKeptClusters } from '../../../mgmt/src/vms/domain-xml/start.ts'
import type { SnapshotList } from '../../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import type { StageContext } from '../context.ts'

type PciBus = { devices?: PciDevice[] }
type PciBridge = PciBus & { bus: { secondary: number } }
type PciDevice = { slot: number; function: number; qdev_id: string; pci_bridge?: PciBridge }

/** QEMU lists the devices behind a bridge once its bus has a number. Before that it has 0, then 255 from the firmware. */
const isNumbered = ({ devices = [] }: PciBus): boolean =>
  devices.every(({ pci_bridge: bridge }) => !bridge || (![0, 255].includes(bridge.bus.secondary) && isNumbered(bridge)))

const flattened = ({ devices = [] }: PciBus, above = ''): string[] =>
  devices.flatMap(device => {
    const place = `${above}/${device.slot}.${device.function}`
    return [`${place} ${device.qdev_id}`, ...flattened(device.pci_bridge ?? {}, place)]
  })

/** What QEMU itself reports of VMs without a system: addresses, generation ID, size. */
export function machineStage(context: StageContext): void {
  const ask = async <T>(vm: Pick<Vm, 'id'>, execute: string, args = {}): Promise<T> => {
    const command = JSON.stringify({ execute, arguments: args })
    return JSON.parse(await context.virsh(`qemu-monitor-command ${vm.id} '${command}'`)).return
  }
  const done = async (path: string, body = {}) =>
    await taskDone(context.api, await context.api.post(`/api/v1/vms/${path}`, body), context.taskMs)
  const emptyDisk = (bus: DiskBus) => ({ sizeGiB: 1, imageId: null, bus })

  describe('a virtual machine', () => {
    it('has the same machine type and addresses when it is defined again from its record', async () => {
      const networkId = (await context.network('nat')).id
      // The last SATA disk needs a second controller, behind a PCI bridge.
      const disks = [...DiskBus.options, 'sata' as const].map(emptyDisk)
      const nics = NicModel.options.map(model => ({ networkId, model }))
      const vm = await context.createVm({ name: 'grown', disks, nics })
      await context.api.post(`/api/v1/vms/${vm.id}/nics`, { networkId })
      await context.api.call('DELETE', `/api/v1/vms/${vm.id}/nics/${vm.config.nics[0]?.id}`)
      // As if an earlier QEMU had created it.
      await context.run(`virsh dumpxml ${vm.id} | sed 's/pc-q35-[0-9.]*/pc-q35-8.2/' | virsh define /dev/stdin`)
      const machine = async () => {
        await context.act(vm.id, 'start')
        const type = await ask<string>(vm, 'qom-get', { path: '/machine', property: 'type' })
        const pci = await until(
          'the firmware has numbered all buses',
          async () => {
            const buses = await ask<PciBus[]>(vm, 'query-pci')
            return buses.every(isNumbered) && buses.flatMap(bus => flattened(bus))
          },
          { deadlineMs: context.taskMs },
        )
        const drives = await context.virsh(`dumpxml ${vm.id} --xpath '//disk/address|//disk/target'`)
        const seen = { type, pci, drives }
        await context.act(vm.id, 'stop')
        return seen
      }
      const before = await machine()
      expect(before.type).toBe('pc-q35-8.2-machine')
      expect(before.pci.filter(each => each.includes('ua-nic-'))).toHaveLength(nics.length)
      await context.virsh(`undefine ${vm.id}`)
      expect(await machine()).toEqual(before)
    })

    it('gets a new generation ID from each revert and as a clone, but not from a restart', async () => {
      const vm = await context.createVm({ name: 'directory', memoryMiB: 64, disks: [emptyDisk('virtio')], start: true })
      const generationOf = async (of: Vm) => (await ask<{ guid: string }>(of, 'query-vm-generation-id')).guid
      const seen = [await generationOf(vm)]
      await context.act(vm.id, 'stop')
      await context.act(vm.id, 'start')
      expect(await generationOf(vm)).toBe(seen[0])
      for (const memory of [false, true]) {
        await done(`${vm.id}/snapshots`, { name: 'then', memory })
        const { currentId } = await context.api.get<SnapshotList>(`/api/v1/vms/${vm.id}/snapshots`)
        await done(`${vm.id}/snapshots/${currentId}/actions/revert`, { discardCurrentState: true })
        seen.push(await generationOf(vm))
      }
      await context.act(vm.id, 'stop')
      await done(`${vm.id}/actions/clone`, { name: 'replica', linked: true, start: true })
      const clone = await context.vm('replica')
      seen.push(await generationOf(clone))
      await context.act(clone.id, 'stop')
      expect(new Set(seen).size).toBe(4)
    })

    it.each([960, 1024, 4096])('starts with a CPU baseline and room for %i GiB of memory', async gib => {
      const vm = await context.createVm({
        name: `large-${gib}`,
        cpuModel: 'x86-64-v2',
        maxMemoryMiB: gib * 1024,
        start: true,
      })
      await context.expectPower(vm, 'running')
      await context.act(vm.id, 'stop')
    })

    it('keeps discarded clusters of qcow2 on a device', async () => {
      const disks = disksOn(['virtio']).map(disk => ({ ...disk, path: '/dev/pool/volume' }))
      const spec = testSpec({ firmware: 'bios', hardwareVirtualisation: false }, { disks, nics: [], cdromPath: null })
      // A container has no block devices.
      const file = '/var/lib/libvirt/images/clusters.qcow2'
      const xml = withKeptClusters(buildDomain(spec))
        .replace('type="block"', 'type="file"')
        .replace('dev="/dev/pool/volume"', `file="${file}"`)
      await context.run(`mkdir -p $(dirname ${file}) && qemu-img create -q -f qcow2 ${file} 1G`)
      await context.virsh(`create --paused /dev/stdin <<'END'\n${xml}END`)
      const commandLine = await context.run(`tr '\\0' ' ' </proc/$(cat /run/libvirt/qemu/${spec.name}.pid)/cmdline`)
      await context.virsh(`destroy ${spec.id}`)
      expect(commandLine).toContain('"discard-no-unref":true')
    })
  })
}
