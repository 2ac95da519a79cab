import { describe, expect, it } from 'vitest'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import { clusterCpuOf } from '../../../mgmt/src/model/hardware/cluster-cpu.rules.ts'
import { parseCpuList } from '../../../mgmt/src/model/hardware/cpu-layout.rules.ts'
import type { Vm, VmUpdate } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { parseHypervisorCpu } from '../../../mgmt/src/system/libvirt/virsh-cpu.ts'
import { testSpec } from '../../../mgmt/src/testing/domain-spec.ts'
import { buildDomain } from '../../../mgmt/src/vms/domain-xml/build.ts'
import { parseDomain } from '../../../mgmt/src/vms/domain-xml/parse.ts'
import { forOneRun } from '../../../mgmt/src/vms/domain-xml/start.ts'
import type { SnapshotList } from '../../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import type { ConsoleClient } from '../../lib/console.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { GUEST_MS, type StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { guestImage } from '../guest-images.ts'

/** The words that a shell command prints in the guest. */
async function words(serial: ConsoleClient, command: string): Promise<string[]> {
  const [, text = ''] = await serial.command(`sh echo "<"$(${command})">."`, /<([^<>"]*)>\./, GUEST_MS)
  return text.split(/\s+/).filter(word => word !== '')
}

const nodesIn = (serial: ConsoleClient) => words(serial, 'cat /sys/devices/system/node/node*/cpulist')
const flagsIn = (serial: ConsoleClient) => words(serial, 'grep -m1 ^flags /proc/cpuinfo')
const nestingIn = async (serial: ConsoleClient) => (await flagsIn(serial)).filter(flag => /^(svm|vmx)$/.test(flag))
const networkQueuesIn = (serial: ConsoleClient, nic: string) => words(serial, `ls /sys/class/net/${nic}/queues`)
const TWO_QUEUES = ['rx-0', 'rx-1', 'tx-0', 'tx-1']

/** The any-hardware guest boots on one CPU. Its network driver uses a queue for each CPU that is online when it loads. */
async function useSecondCpu(serial: ConsoleClient): Promise<void> {
  const online = 'echo 1 >/sys/devices/system/cpu/cpu1/online'
  const reload = 'rmmod virtio_net && insmod /modules/virtio_net.ko && ip link set eth0 up'
  const lease = 'udhcpc -i eth0 -s /dhcp.sh -b >/dev/null 2>&1'
  expect(await words(serial, `killall -q udhcpc; ${online} && ${reload} && ${lease}; echo $?`)).toEqual(['0'])
}

function toolsOf(context: StageContext) {
  return {
    async ask<T>(vmId: string, execute: string): Promise<T> {
      return JSON.parse(await context.virsh(`qemu-monitor-command ${vmId} '${JSON.stringify({ execute })}'`)).return
    },
    async update(vmId: string, body: VmUpdate): Promise<Vm> {
      const change = { body, headers: { 'if-match': '*' }, timeoutMs: GUEST_MS }
      const response = await context.api.call<Vm>('PATCH', `/api/v1/vms/${vmId}`, change)
      expect(response.status, response.bytes.toString()).toBe(200)
      return response.body
    },
    async hostCpus(): Promise<number[]> {
      const { items } = await context.api.get<{ items: Host[] }>('/api/v1/hosts')
      return items[0]?.state.cpu.nodes?.flatMap(list => parseCpuList(list) ?? []) ?? []
    },
  }
}

const TWO_NODES = { cpus: 2, maxCpus: 4, sockets: 2, numa: true }

/** Queues, threads, NUMA nodes and pinning of an emulated guest. The host needs two CPUs. */
export function largeVmStage(context: StageContext): void {
  const { ask, update, hostCpus } = toolsOf(context)

  describe('a VM with two NUMA nodes', () => {
    let vm: Vm
    let pinned: number[]
    const affinityOf = (pid: number) => context.run(`sed -n 's/^Cpus_allowed_list:\\s*//p' /proc/${pid}/status`)
    /** Checks the pinning, and lifts it behind libvirt's back: on a busy computer, the guest would starve on its CPUs. */
    const expectPinned = async () => {
      const threads = (await ask<{ 'thread-id': number }[]>(vm.id, 'query-cpus-fast')).map(cpu => cpu['thread-id'])
      const [found, all] = [[] as string[], await affinityOf(1)]
      for (const thread of threads) {
        found.push(await affinityOf(thread))
        await context.run(`taskset --cpu-list --pid ${all} ${thread}`)
      }
      expect(found).toEqual(pinned.map(String))
    }

    it('shows its guest the nodes and queues, and runs on the host CPUs that it is pinned to', async () => {
      const image = await guestImage(context, { name: 'any-hardware', kind: 'disk', path: GUESTS.anyHardware })
      const allowed = parseCpuList(await affinityOf(1)) ?? []
      pinned = (await hostCpus())
        .filter(cpu => allowed.includes(cpu))
        .slice(0, 2)
        .toReversed()
      vm = await context.createVm({
        name: 'two-nodes',
        ...TWO_NODES,
        memoryMiB: 384,
        maxMemoryMiB: 1408,
        pinnedCpus: pinned.join(),
        ioThreads: 2,
        nestedVirtualisation: 'off',
        disks: [
          { sizeGiB: 1, imageId: image.id, bus: 'virtio' },
          { sizeGiB: 1, imageId: null, bus: 'scsi' },
        ],
        nics: [{ networkId: (await context.network('nat')).id, model: 'virtio' }],
        start: true,
      })
      await expectPinned()
      using serial = await guestConsole(context, vm)
      await useSecondCpu(serial)
      expect(await nodesIn(serial)).toEqual(['0', '1'])
      expect(await networkQueuesIn(serial, 'eth0')).toEqual(TWO_QUEUES)
      expect(await words(serial, 'ls /sys/block/vda/mq; ls /sys/block/sda/mq')).toEqual(['0', '1', '0', '1'])
      expect(await nestingIn(serial)).toEqual([])
      await expect.poll(() => words(serial, 'ip -4 -o addr show dev eth0'), { timeout: GUEST_MS }).toContain('inet')
      expect((await context.vm(vm.name)).state).toMatchObject({ problem: null, pending: [] })
    })

    it('serves one disk from both I/O threads', async () => {
      using serial = await guestConsole(context, vm)
      const threads = await ask<{ 'thread-id': number }[]>(vm.id, 'query-iothreads')
      const files = threads.map(({ 'thread-id': id }) => `/proc/${id}/task/${id}/io`).join(' ')
      const written = async () => (await context.run(`sed -n 's/^write_bytes: //p' ${files}`)).split(/\s+/).map(Number)
      for (const disk of ['vda', 'sda']) {
        const before = await written()
        const write = `dd if=/dev/urandom of=/dev/${disk} bs=64k seek=9000 count=4 oflag=direct 2>/dev/null`
        expect(await words(serial, `for m in 1 2; do taskset $m ${write}; echo $?; done`)).toEqual(['0', '0'])
        expect((await written()).map((bytes, index) => bytes > (before[index] ?? bytes))).toEqual([true, true])
      }
    })

    it('keeps a new adapter with its queues in saved memory, and gets memory in each node', async () => {
      const path = `/api/v1/vms/${vm.id}`
      const requested = async () =>
        (await ask<{ data: { node: number; 'requested-size': number } }[]>(vm.id, 'query-memory-devices')).map(
          ({ data }) => `${data.node}: ${data['requested-size'] / 2 ** 20}`,
        )
      await context.api.post(`${path}/nics`, { networkId: vm.config.nics[0]?.networkId })

      await taskDone(context.api, await context.api.post(`${path}/snapshots`, { name: 'on', memory: true }), GUEST_MS)
      const { currentId } = await context.api.get<SnapshotList>(`${path}/snapshots`)
      await taskDone(
        context.api,
        await context.api.post(`${path}/snapshots/${currentId}/actions/revert`, { discardCurrentState: true }),
        GUEST_MS,
      )
      await expectPinned()
      using serial = await guestConsole(context, vm)
      await expect.poll(() => networkQueuesIn(serial, 'eth1'), { timeout: GUEST_MS }).toEqual(TWO_QUEUES)

      await update(vm.id, { memoryMiB: 640 })
      await update(vm.id, { memoryMiB: 896 })
      expect(await requested()).toEqual(['0: 256', '1: 256'])
      const again = context.api.post(`${path}/snapshots`, { name: 'grown', memory: true })
      await expect(again).rejects.toThrow('it is emulated, and has had memory added')
      await context.act(vm.id, 'stop')
    })
  })

  it('QEMU gives a VM with the cluster baseline no feature that another host lacks', async () => {
    const expand = 'hypervisor-cpu-baseline /tmp/capabilities --virttype qemu --features --migratable'
    const guestCpu = parseHypervisorCpu(
      await context.virsh(`domcapabilities --virttype qemu >/tmp/capabilities && virsh -q ${expand}`),
    )
    const older = { ...guestCpu, features: guestCpu.features.filter(feature => feature !== 'avx2') }
    const own = { name: 'new', version: '1', guestCpu }
    const clusterCpu = clusterCpuOf(own, [{ ...own, name: 'old', guestCpu: older }])
    const config = { cpuModel: 'cluster', firmware: 'bios', hardwareVirtualisation: false } as const
    const spec = testSpec(config, { disks: [], nics: [], cdromPath: null, clusterCpu })
    await context.virsh(`create --paused /dev/stdin <<'END'\n${forOneRun(buildDomain(spec))}END`)
    const { cpuFeatures = [] } = parseDomain(await context.virsh(`dumpxml ${spec.id}`)).hardware
    await context.virsh(`destroy ${spec.id}`)
    const among = (features: string[]) => ['aes', 'avx2', 'svm'].filter(feature => features.includes(feature))
    expect([among(guestCpu.features), among(cpuFeatures)]).toEqual([['aes', 'avx2', 'svm'], ['aes']])
  })
}

/** What only KVM has: the host's CPU features, CPU hot-plug, vhost, huge pages, and pinning by control groups. */
export function largeKvmStage(context: StageContext): void {
  const { ask, update, hostCpus } = toolsOf(context)
  const create = async (settings: Parameters<StageContext['createVm']>[0]) => {
    const image = await guestImage(context, { name: 'guest-disk', kind: 'disk', path: GUESTS.disk })
    return await context.createVm({
      disks: [{ sizeGiB: 1, imageId: image.id, bus: 'virtio' }],
      nics: [{ networkId: (await context.network('nat')).id, model: 'virtio' }],
      start: true,
      ...settings,
    })
  }

  describe('under KVM', () => {
    it('a pinned guest with the cluster baseline has more than its x86-64 level, but no nesting', async () => {
      const [cpu] = await hostCpus()
      const vm = await create({ name: 'baseline', cpuModel: 'cluster', pinnedCpus: String(cpu), ioThreads: 2 })
      using serial = await guestConsole(context, vm)
      const [flags, nesting] = [await flagsIn(serial), await nestingIn(serial)]
      const cpuset = await context.run('cat /sys/fs/cgroup/machine.slice/*baseline*/libvirt/vcpu0/cpuset.cpus')
      const { cpuFeatures } = parseDomain(await context.virsh(`dumpxml ${vm.id}`)).hardware
      const { state } = await context.vm(vm.name)
      const memory = await context.run('cat /proc/$(cat /run/libvirt/qemu/baseline.pid)/smaps_rollup')
      await context.act(vm.id, 'stop')
      expect(memory).toMatch(/AnonHugePages: +[1-9]/)
      // x86-64-v3 has neither.
      expect(flags).toEqual(expect.arrayContaining(['adx', 'smap']))
      expect(cpuFeatures).toEqual(expect.arrayContaining(['adx', 'smap', 'sse2']))
      expect([nesting, cpuset, state.problem, state.pending]).toEqual([[], String(cpu), null, []])
    }, 600_000)

    it('a guest with an x86-64 level can have nested virtualisation, and has huge pages until it stops', async () => {
      const hugePages = async () => Number(await context.run("sed -n 's/^HugePages_Total://p' /proc/meminfo"))
      const memory = { memoryMiB: 256, maxMemoryMiB: 512, hugePages: true }
      const vm = await create({ name: 'nesting', cpuModel: 'x86-64-v2', nestedVirtualisation: 'on', ...memory })
      using serial = await guestConsole(context, vm)
      const [nesting, reserved] = [await nestingIn(serial), await hugePages()]
      const consumed = async () => (await context.api.get<Vm>(`/api/v1/vms/${vm.id}`)).state.memoryConsumedMiB
      await expect.poll(consumed, { timeout: GUEST_MS }).toBeGreaterThan(256)
      expect(await consumed()).toBeLessThan(384)
      await update(vm.id, { memoryMiB: 384 })
      const devices = await ask<unknown[]>(vm.id, 'query-memory-devices')
      await context.act(vm.id, 'stop')
      expect([nesting.length, reserved, devices.length]).toEqual([1, 128, 1])
      await expect.poll(hugePages, { timeout: GUEST_MS }).toBe(0)
    }, 600_000)

    it('a guest with two NUMA nodes uses its network queues, and gets a CPU in each node', async () => {
      const vm = await create({ name: 'two-nodes', ...TWO_NODES, cpuModel: 'cluster', nestedVirtualisation: 'on' })
      using serial = await guestConsole(context, vm)
      expect(await nodesIn(serial)).toEqual(['0', '1'])
      expect(await nestingIn(serial)).toHaveLength(1)
      expect(await networkQueuesIn(serial, 'eth0')).toEqual(TWO_QUEUES)
      await expect.poll(() => words(serial, 'ip -4 -o addr show dev eth0'), { timeout: GUEST_MS }).toContain('inet')

      const plugged = async () =>
        (await ask<{ props: { 'node-id': number } }[]>(vm.id, 'query-cpus-fast')).map(({ props }) => props['node-id'])
      await update(vm.id, { cpus: 3 })
      const { state } = await update(vm.id, { cpus: 4 })
      expect([await plugged(), state.pending]).toEqual([[0, 1, 0, 1], []])
      // The guest has no agent that would do it.
      const online = 'for n in 2 3; do echo 1 >/sys/devices/system/cpu/cpu$n/online; done 2>/dev/null'
      const nodes = () => words(serial, `${online}; cat /sys/devices/system/node/node*/cpulist`)
      await expect.poll(nodes, { timeout: GUEST_MS, interval: 1_000 }).toEqual(['0,2', '1,3'])
      await context.act(vm.id, 'stop')
    }, 600_000)
  })
}
