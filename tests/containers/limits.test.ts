import { beforeAll, expect, it } from 'vitest'
import { LIMITS } from '../../mgmt/src/model/hardware/limits.rules.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool, Volume } from '../../mgmt/src/storage/storage.schema.ts'
import type { SnapshotList } from '../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { until } from '../lib/wait.ts'
import { BackupRequests } from '../system/backup-requests.ts'
import { HOST_NAME, StageContext } from '../system/context.ts'
import { BRAVO, BUSY_MS, soon } from '../system/three-hosts.ts'
import { onContainers } from './lab/suite.ts'

/** Not here: 4 TiB of memory at the start, and USB and PCI devices, which need the hardware. */

const times = <T>(length: number, make: (index: number) => T): T[] => Array.from({ length }, (_, index) => make(index))
const timeout = 900_000

onContainers('a VM starts, migrates live and is backed up', { name: 'limits' }, hosts => {
  const context = new StageContext()
  const backups = new BackupRequests(context)
  const post = (path: string, body?: object) => backups.done(backups.post(path, body))
  const disk = (more: object = {}) => ({ sizeGiB: 1, poolId: 'shared', bus: 'virtio', ...more })
  const create = (name: string, settings: object) =>
    post('/vms', { name, hostId: HOST_NAME, cpus: 1, memoryMiB: 64, firmware: 'bios', disks: [disk()], ...settings })
  const fileOf = async ({ config }: Vm) =>
    (await hosts.api.get<Volume>(`/api/v1/volumes/${config.disks[0]?.volumeId}`)).state.files[0]

  /** Leaves the VM off, on the second host. `xml` is what libvirt ran there. */
  async function exercise(name: string, beforeMigration?: () => Promise<unknown>) {
    await context.act(name, 'start')
    const { id } = await backups.vm(name)
    const backup = await backups.backUp(id)
    await beforeMigration?.()
    await post(`/vms/${id}/actions/migrate`, { hostId: BRAVO.name, live: true })
    const state = { hostName: BRAVO.name, power: 'running', problem: null, taskId: null }
    await expect.poll(() => backups.vm(id), { timeout: BUSY_MS }).toMatchObject({ state })
    const { output: xml } = await hosts.machineOf(BRAVO).sh(`virsh dumpxml ${id}`)
    await context.act(id, 'stop')
    return { backup, xml, count: (text: string) => xml.split(text).length - 1 }
  }

  beforeAll(async () => {
    await hosts.bootAndJoin(BRAVO)
    Object.assign(context, { machine: hosts.first, api: hosts.api, taskMs: BUSY_MS })
    const nfs = await hosts.startNfs()
    await post('/pools', { name: 'shared', source: nfs.source })
    const isOnline = async () =>
      (await hosts.named<Pool>('pools', 'shared')).state.hosts?.filter(({ status }) => status === 'online').length === 2
    await until('both hosts have the pool', isOnline, soon)
    await backups.addTarget(nfs.source)
    return nfs.stop
  }, timeout)

  it('with a snapshot since its last backup, and the next backup is incremental', { timeout }, async () => {
    const { id } = await create('tracked', {})
    const [diskId] = (await backups.vm(id)).config.disks.map(each => each.id)
    const write = (block: string) =>
      context.virsh(
        `qemu-monitor-command ${id} --hmp 'qemu-io -d /machine/peripheral/ua-disk-${diskId}/virtio-backend "write ${block}"'`,
      )
    await exercise(id, async () => {
      await write('-P 1 1M 4k')
      await post(`/vms/${id}/snapshots`, { name: 'between' })
      await write('-P 2 9M 4k')
    })
    const backup = await backups.backUp(id)
    expect(backup.read).toBe('the changed')
    const copy = await backups.restore(backup, { name: 'tracked-copy', poolId: 'shared' })
    await context.run(`qemu-io -r -c 'read -P 1 1M 4k' -c 'read -P 2 9M 4k' ${await fileOf(copy)}`)
  })

  it('with the most CPUs, sockets and threads, which only migrate to a host that has as many', {
    timeout,
  }, async () => {
    const { cpus, sockets, threads } = LIMITS
    for (const settings of [{ cpus: cpus.max }, { cpus: sockets * threads, sockets, threads }]) {
      const { id } = await create(`cpus-${settings.cpus}`, { ...settings, start: true })
      expect(await context.virsh(`vcpucount ${id} --live --active`)).toBe(String(settings.cpus))
      await backups.backUp(id)
      await context.act(id, 'stop')
    }
  })

  it('with the most hot-pluggable CPUs and memory, and the most tags', { timeout }, async () => {
    const { cpus, memoryMiB, tags } = LIMITS
    await create('growing', {
      maxCpus: cpus.max,
      maxMemoryMiB: memoryMiB.max,
      tags: times(tags.max, index => String(index).padStart(tags.length, 't')),
      startOrder: { position: LIMITS.startPosition.max, delaySeconds: LIMITS.startDelaySeconds },
    })
    expect((await exercise('growing')).xml).toContain(`>${cpus.max}</vcpu>`)
  })

  it('with the most disks, adapters, queues and I/O threads, and the highest I/O limits', { timeout }, async () => {
    const { disks, nics, networkQueues, ioThreads } = LIMITS
    const limits = { iops: LIMITS.diskIops, mibPerSecond: LIMITS.diskMibPerSecond }
    await create('devices', {
      networkQueues,
      ioThreads,
      disks: times(disks.max, () => disk({ limits })),
      nics: times(nics.max, () => ({ networkId: 'uplink', model: 'virtio' })),
    })
    const { count } = await exercise('devices')
    expect(count(`<total_iops_sec>${limits.iops}<`)).toBe(disks.max)
    expect(count('<interface ')).toBe(nics.max)
    expect(count(`<iothreads>${ioThreads}<`)).toBe(1)
  })

  it('with the largest disk', { timeout }, async () => {
    await create('large', { disks: [disk({ sizeGiB: LIMITS.diskGiB.max })] })
    const lastBlock = `-P 7 ${LIMITS.diskGiB.max * 2 ** 30 - 4096} 4k`
    await context.run(`qemu-io -c 'write ${lastBlock}' ${await fileOf(await backups.vm('large'))}`)
    const copy = await backups.restore((await exercise('large')).backup, { name: 'large-copy', poolId: 'shared' })
    await context.run(`qemu-io -r -c 'read ${lastBlock}' ${await fileOf(copy)}`)
  })

  it('with the most NVMe disks, which only migrate cold', { timeout }, async () => {
    const { id } = await create('nvme', { disks: times(LIMITS.nvmeDisks, () => disk({ bus: 'nvme' })), start: true })
    expect((await backups.backUp(id)).read.split(', ')).toHaveLength(LIMITS.nvmeDisks)
    await context.act(id, 'stop')
    await post(`/vms/${id}/actions/migrate`, { hostId: BRAVO.name })
    await until('it starts there', () => context.act(id, 'start').then(() => true), soon)
    await context.act(id, 'stop')
  })

  it('as the last of the most clones', { timeout }, async () => {
    await create('source', {})
    await post('/vms/source/actions/clone', { name: 'clone', linked: true, count: LIMITS.clones })
    expect((await exercise(`clone-${LIMITS.clones}`)).count('<backingStore type')).toBe(1)
  })

  it('with the most snapshots, and as a linked clone with the most backing files', { timeout }, async () => {
    const { snapshots, backingFiles } = LIMITS
    const block = (layer: number) => `-P ${layer + 1} ${layer}M 4k`
    const addLayers = async (name: string, from: number, to: number) => {
      const vm = await backups.vm(name)
      for (let layer = from; layer < to; layer++) {
        if (layer % 10 === 0) await context.run(`qemu-io -c 'write ${block(layer)}' ${await fileOf(vm)}`)
        await post(`/vms/${name}/snapshots`, { name: `layer ${layer}` })
      }
    }
    await create('deep', {})
    await addLayers('deep', 0, snapshots.max)
    const { currentId: snapshotId } = await hosts.api.get<SnapshotList>('/api/v1/vms/deep/snapshots')
    await post('/vms/deep/actions/clone', { name: 'deeper', linked: true, snapshotId })
    await addLayers('deeper', snapshots.max, backingFiles)
    await expect(post('/vms/deeper/snapshots', { name: 'too many' })).rejects.toThrow('backing files')

    expect((await exercise('deep')).count('<backingStore type')).toBe(snapshots.max)
    const { count, backup } = await exercise('deeper')
    expect(count('<backingStore type')).toBe(backingFiles)
    const copy = await backups.restore(backup, { name: 'flat', poolId: 'shared' })
    const reads = times(backingFiles / 10, index => `-c 'read ${block(10 * index)}'`)
    await context.run(`qemu-io -r ${reads.join(' ')} ${await fileOf(copy)}`)

    // libvirtd reads the whole chain from QEMU when it starts, and kills a guest whose chain it cannot parse.
    await context.act('deeper', 'start')
    const restart = await hosts.machineOf(BRAVO).sh('systemctl restart libvirtd && virsh domblkstat deeper', BUSY_MS)
    expect(restart.output).toContain('rd_req')
  })
})
