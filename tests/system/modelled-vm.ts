import { createCipheriv, hash } from 'node:crypto'
import { expect } from 'vitest'
import type { Vm, VmCreate } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Volume } from '../../mgmt/src/storage/storage.schema.ts'
import type { SnapshotList } from '../../mgmt/src/vms/snapshots/snapshot.schema.ts'
import { until } from '../lib/wait.ts'
import type { Accepted, BackupRequests } from './backup-requests.ts'

const MIB = 1024 ** 2
/** A cluster of qcow2. Writes are this long, and four of them make a chunk of a backup. */
export const BLOCK = 64 * 1024

/** A VM without a guest OS, written to through QEMU's monitor, and the content that its small disks must have. */
export class ModelledVm {
  readonly id: string
  readonly snapshots = new Map<string, Buffer[]>()
  disks: Buffer[]
  isOn = false
  private readonly backups: BackupRequests
  private readonly vm: Vm
  private count = 0
  private chunk = 0

  private constructor(backups: BackupRequests, vm: Vm) {
    this.backups = backups
    this.vm = vm
    this.id = vm.id
    this.disks = vm.config.disks.map(() => Buffer.alloc(8 * MIB))
  }

  /** With a disk in each of these pools. */
  static async create(backups: BackupRequests, poolIds: string[], settings: Partial<VmCreate> & { name: string }) {
    const disks: VmCreate['disks'] = []
    for (const poolId of poolIds) {
      const volume = { name: `${settings.name}-${disks.length}`, poolId, sizeBytes: 8 * MIB }
      disks.push({ volumeId: (await backups.done(backups.post('/volumes', volume))).id, bus: 'virtio' })
    }
    return new ModelledVm(backups, await backups.context.createVm({ memoryMiB: 128, disks, ...settings }))
  }

  /** The same VM, running at another site with this content. */
  on(backups: BackupRequests, disks: Buffer[]): ModelledVm {
    return Object.assign(new ModelledVm(backups, this.vm), { disks: this.copy(disks), isOn: true })
  }

  async linkedClone(name: string): Promise<ModelledVm> {
    const { backups } = this
    await backups.done(backups.post(`/vms/${this.id}/actions/clone`, { name, linked: true }))
    const clone = new ModelledVm(backups, await this.context.vm(name))
    return Object.assign(clone, { disks: this.copy(), chunk: this.chunk })
  }

  private get context() {
    return this.backups.context
  }

  async volume(disk = 0, vmId = this.id): Promise<Volume> {
    const { config } = await this.backups.vm(vmId)
    return await this.context.api.get<Volume>(`/api/v1/volumes/${config.disks[disk]?.volumeId}`)
  }

  private async io(command: string, disk: number): Promise<void> {
    const device = `/machine/peripheral/ua-disk-${this.vm.config.disks[disk]?.id}/virtio-backend`
    const inVm = (what: string) => `virsh -q qemu-monitor-command ${this.id} --hmp 'qemu-io -d ${device} "${what}"'`
    const inFile = ({ state }: Volume) => `qemu-io -d unmap -f ${state.format} -c '${command}' ${state.files[0]}`
    const line = this.isOn ? `${inVm(command)} && ${inVm('flush')}` : inFile(await this.volume(disk))
    expect(await this.context.run(line, this.context.taskMs)).toBe('')
  }

  /** Another pattern each time. */
  async write(block: number, disk = 0): Promise<void> {
    const byte = 1 + (this.count++ % 255)
    await this.io(`write -q -P ${byte} ${block * BLOCK} ${BLOCK}`, disk)
    this.disks[disk]?.fill(byte, block * BLOCK, (block + 1) * BLOCK)
  }

  /** To all disks, and each time into another chunk, so that no later write hides one that was missed. */
  async writeElsewhere(): Promise<void> {
    this.chunk++
    for (const disk of this.disks.keys()) await this.write(4 * this.chunk, disk)
  }

  /** Fills the first disk with data that cannot be compressed. While it is off. */
  async scramble(): Promise<void> {
    const zeros = Buffer.alloc(this.disks[0]?.length ?? 0)
    const key = Buffer.alloc(16, this.count++)
    const cipher = `openssl enc -aes-128-ctr -K ${key.toString('hex')} -iv ${key.toString('hex')}`
    await this.context.run(`head -c ${zeros.length} /dev/zero | ${cipher} >/run/noise`)
    await this.io(`write -q -s /run/noise 0 ${zeros.length}`, 0)
    await this.context.run('rm /run/noise')
    this.disks[0] = createCipheriv('aes-128-ctr', key, key).update(zeros)
  }

  async discard(block: number, blocks = 1): Promise<void> {
    await this.io(`discard -q ${block * BLOCK} ${blocks * BLOCK}`, 0)
    this.disks[0]?.fill(0, block * BLOCK, (block + blocks) * BLOCK)
  }

  async power(isOn: boolean): Promise<void> {
    if (isOn !== this.isOn) await this.context.act(this.id, isOn ? 'start' : 'stop')
    this.isOn = isOn
  }

  async kill(): Promise<void> {
    await this.context.run(`kill -9 $(cat /run/libvirt/qemu/${this.vm.name}.pid)`)
    const isOff = async () => ['off', 'crashed'].includes((await this.backups.vm(this.id)).state.power)
    await until('it is off', isOff, { deadlineMs: this.context.taskMs })
    this.isOn = false
  }

  async grow(): Promise<void> {
    const grown = Buffer.concat([...this.disks.slice(0, 1), Buffer.alloc(MIB)])
    await this.context.api.change('PATCH', `/api/v1/volumes/${(await this.volume()).id}`, { sizeBytes: grown.length })
    this.disks[0] = grown
  }

  /** As the volumes on block devices are, which containers lack. While it is off. */
  async convertToRaw(disk: number): Promise<void> {
    const [file = ''] = (await this.volume(disk)).state.files
    const raw = file.replace(/qcow2$/, 'raw')
    const edit = `s|type='qcow2'([^<]*<source file=')${file}|type='raw'\\1${raw}|`
    await this.context.run(`qemu-img convert ${file} ${raw}`)
    await this.context.virsh(`dumpxml ${this.id} | sed -Ez "${edit}" | virsh define /dev/stdin`)
    await until('the volume is raw', async () => (await this.volume(disk)).state.format === 'raw')
  }

  async move(poolId: string): Promise<void> {
    await this.backups.done(this.backups.post(`/vms/${this.id}/actions/move-disks`, { poolId }))
  }

  /** Returns its path in the API. */
  async snapshot(): Promise<string> {
    const [path, name] = [`/vms/${this.id}/snapshots`, `s${this.count++}`]
    await this.backups.done(this.backups.post(path, { name }))
    const { items } = await this.context.api.get<SnapshotList>(`/api/v1${path}`)
    const snapshot = `${path}/${items.find(each => each.name === name)?.id}`
    this.snapshots.set(snapshot, this.copy())
    return snapshot
  }

  async revert(snapshot: string): Promise<void> {
    await this.backups.done(this.backups.post(`${snapshot}/actions/revert`, { discardCurrentState: true }))
    this.disks = this.copy(this.snapshots.get(snapshot))
  }

  async merge(snapshot: string): Promise<void> {
    await this.backups.done((await this.context.api.call<Accepted>('DELETE', `/api/v1${snapshot}`)).body)
    this.snapshots.delete(snapshot)
  }

  copy(disks = this.disks): Buffer[] {
    return disks.map(disk => Buffer.from(disk))
  }

  /** Backs it up, and has restic read the disks back. */
  async backUp(meanwhile?: () => Promise<void>) {
    const disks = this.copy()
    const backup = await this.backups.backUp(this.id, meanwhile)
    for (const [at, content] of disks.entries()) {
      const file = `/disk-${this.vm.config.disks[at]?.id.slice(-8)}.raw`
      expect(await this.backups.restic(`dump ${backup.id} ${file} | sha256sum`)).toContain(hash('sha256', content))
    }
    return { ...backup, content: disks }
  }
}

/** Compares the disks of a VM, as qemu-img reads them, with their expected content. */
export async function expectDisks(
  { context }: BackupRequests,
  { config }: { config: { disks: { volumeId: string }[] } },
  content: readonly Buffer[],
) {
  const sums: string[] = []
  for (const { volumeId } of config.disks) {
    const { state } = await context.api.get<Volume>(`/api/v1/volumes/${volumeId}`)
    const read = `qemu-img convert -U -f ${state.format} ${state.files[0]} /run/disk.raw && sha256sum </run/disk.raw`
    sums.push((await context.run(`${read} && rm /run/disk.raw`, context.taskMs)).slice(0, 64))
  }
  expect(sums).toEqual(content.map(disk => hash('sha256', disk)))
}
