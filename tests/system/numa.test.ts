import { expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { testSpec } from '../../mgmt/src/testing/domain-spec.ts'
import { buildDomain } from '../../mgmt/src/vms/domain-xml/build.ts'
import { onHostNodes } from '../../mgmt/src/vms/domain-xml/host-nodes.ts'
import { parseDomain } from '../../mgmt/src/vms/domain-xml/parse.ts'
import { forOneRun } from '../../mgmt/src/vms/domain-xml/start.ts'
import { taskDone } from '../lib/tasks.ts'
import { GUEST_MS, type StageContext } from './context.ts'
import { EmulatedMachine, MEMORY_MIB } from './emulated-machine.ts'
import { setUp } from './saved-host.ts'
import { onAppliance } from './suite.ts'

/** Each has one CPU, whose number is that of the node. */
const NODES = [0, 1].map(id => ({ id, cpus: String(id), freeMiB: MEMORY_MIB / 2 }))
const TWO_NODES = NODES.flatMap(({ id, freeMiB }) => [
  ...['-object', `memory-backend-ram,id=node${id},size=${freeMiB}M`],
  ...['-numa', `node,nodeid=${id},cpus=${id},memdev=node${id}`],
])
const SLOW = { timeout: 6 * GUEST_MS }

function numaStage(context: StageContext): void {
  const numbers = async (command: string) => (await context.run(command)).split(/\s+/).map(Number)
  const pools = () => numbers('cat /sys/devices/system/node/node?/hugepages/hugepages-2048kB/nr_hugepages')
  /** For each part of its memory, the huge pages on each node; and where its CPUs may run. */
  const placeOf = async ({ id, name }: Vm) => {
    const maps = await context.run(`grep huge /proc/$(cat /run/libvirt/qemu/${name}.pid)/numa_maps`)
    const cpus = await context.virsh(`qemu-monitor-command ${id} '{"execute":"query-cpus-fast"}'`)
    const files = JSON.parse(cpus).return.map((cpu: { 'thread-id': number }) => `/proc/${cpu['thread-id']}/status`)
    return {
      pages: maps.split('\n').flatMap(line => line.match(/N\d=\d+/g)?.join() ?? []),
      cpus: (await context.run(`sed -n 's/^Cpus_allowed_list:\\s*//p' ${files.join(' ')}`)).split('\n'),
    }
  }
  const start = (name: string, settings: object) =>
    context.createVm({ name, cpus: 1, memoryMiB: 256, hugePages: true, start: true, ...settings })
  const stop = async ({ id }: Vm) => {
    await context.act(id, 'stop')
    await expect.poll(pools, { timeout: GUEST_MS }).toEqual([0, 0])
  }

  it('a pinned VM has its huge pages on the node of its CPU, also after a revert, and no others', SLOW, async () => {
    const vm = await start('pinned', { pinnedCpus: '1', disks: [{ sizeGiB: 1, bus: 'virtio' }] })
    const expected = [{ pages: ['N1=128'], cpus: ['1'] }, [0, 128]]
    expect([await placeOf(vm), await pools()]).toEqual(expected)
    const snapshots = `/api/v1/vms/${vm.id}/snapshots`
    await taskDone(context.api, await context.api.post(snapshots, { name: 'running', memory: true }), GUEST_MS)
    const { items } = await context.api.get<{ items: { id: string }[] }>(snapshots)
    await taskDone(context.api, await context.api.post(`${snapshots}/${items[0]?.id}/actions/revert`, {}), GUEST_MS)
    expect([await placeOf(vm), await pools()]).toEqual(expected)
    await stop(vm)
  })

  it('each virtual node is on the node of its CPU', SLOW, async () => {
    const vm = await start('two-nodes', { cpus: 2, sockets: 2, numa: true, pinnedCpus: '1,0' })
    const { pages, cpus } = await placeOf(vm)
    expect([pages.toSorted(), cpus, await pools()]).toEqual([
      ['N0=64', 'N1=64'],
      ['1', '0'],
      [64, 64],
    ])
    await stop(vm)
  })

  it('VMs that are not pinned go to the node with room, and run there', SLOW, async () => {
    const vms = [await start('first', { memoryMiB: 1024 }), await start('second', { memoryMiB: 512 })]
    const [first, second] = [await placeOf(vms[0] as Vm), await placeOf(vms[1] as Vm)]
    expect([first.pages, second.pages]).toEqual([[`N${first.cpus}=512`], [`N${second.cpus}=256`]])
    expect(first.cpus).not.toEqual(second.cpus)
    await context.act('first', 'stop')
    await stop(vms[1] as Vm)
  })

  // Under KVM, the code of UEFI and Windows would crash the emulator, so the service only creates them without it.
  const PRESETS = (['linux', 'windows', 'other'] as const).flatMap(type =>
    (['bios', 'uefi'] as const).map(firmware => [type, firmware] as const),
  )
  it.each(PRESETS)(
    'the preset for %s with %s starts paused under KVM and AppArmor',
    SLOW,
    async (guestType, firmware) => {
      const vm = await context.createVm({
        name: `${guestType}-${firmware}`,
        guestType,
        firmware,
        hardwareVirtualisation: false,
        cpus: 1,
        memoryMiB: 1024,
        hugePages: true,
        pinnedCpus: '1',
        disks: [{ sizeGiB: 1, bus: 'virtio' }],
        nics: [{ networkId: (await context.network('nat')).id, model: 'virtio' }],
      })
      const { disks, nics } = parseDomain(await context.virsh(`dumpxml --inactive ${vm.id}`)).hardware
      const spec = testSpec({}, { id: vm.id, name: vm.name, disks, nics, cdromPath: null })
      const config = {
        ...vm.config,
        disks: [],
        nics: [],
        cloudInit: undefined,
        customisation: undefined,
        hardwareVirtualisation: true,
      }
      const definition = buildDomain({ ...spec, config })
      const { xml, pages } = onHostNodes(forOneRun(definition), NODES)
      await context.run(`echo ${pages.get(1)} >/sys/devices/system/node/node1/hugepages/hugepages-2048kB/nr_hugepages`)
      await context.run(`virsh -q create --paused /dev/stdin <<'END'\n${xml.trim()}\nEND`, GUEST_MS)
      const kvm = await context.virsh(`qemu-monitor-command ${vm.id} --hmp 'info kvm'`)
      const confinement = await context.run(`cat /proc/$(cat /run/libvirt/qemu/${vm.name}.pid)/attr/current`)
      const place = await placeOf(vm)
      await context.virsh(`destroy ${vm.id}`)
      expect([kvm.trim(), confinement]).toEqual(['kvm support: enabled', `libvirt-${vm.id} (enforce)`])
      expect(place).toEqual({ pages: ['N1=512'], cpus: ['1'] })
    },
  )
}

onAppliance({
  title: 'a host with two NUMA nodes',
  name: 'numa',
  async start() {
    const machine = await EmulatedMachine.boot('numa', { cpus: 2, extraArgs: ['-smp', 'sockets=2', ...TWO_NODES] })
    await setUp(machine)
    return Object.assign(machine, { setupCode: '' })
  },
  stages: [numaStage],
})
