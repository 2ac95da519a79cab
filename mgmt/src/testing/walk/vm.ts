import { join } from 'node:path'
import { expect } from 'vitest'
import { firmwareRecord, powerRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { newId } from '../../core/lib/id.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { VmAction, VmUpdate } from '../../model/vms/vm.schema.ts'
import { readSimDisk, writeSimDisk } from '../../storage/driver/layer.sim.ts'
import { createSimPool } from '../../storage/driver/pool.driver.sim.ts'
import { chainOf } from '../../storage/driver/volume.files.ts'
import { storageRecords } from '../../storage/storage.store.ts'
import { unpack } from '../../vms/context/firmware.ts'
import { SnapshotCreate, type SnapshotRevert } from '../../vms/snapshots/snapshot.schema.ts'
import { BY } from '../vms.ts'
import { SOON, type WalkCluster } from './cluster.ts'

/** The last number that the guest has written to each disk, and to its UEFI variables. A blank disk has 0. */
export interface Content {
  disks: number[]
  variables: number | undefined
}

/** A VM of the walk, as its users and its guest see it, on whichever host has it. */
export class WalkVm {
  readonly cluster: WalkCluster
  readonly id: string
  /** What it must contain, and what its snapshots must, by name. */
  content: Content = { disks: [], variables: undefined }
  readonly snapshots = new Map<string, Content>()
  private writes = 0

  constructor(cluster: WalkCluster, id: string) {
    this.cluster = cluster
    this.id = id
  }

  /** It runs on the first host, with two disks and an ISO in a shared pool, and has written to them. */
  static async create(cluster: WalkCluster, settings: Record<string, unknown> = {}): Promise<WalkVm> {
    const { core, make } = cluster.hosts[0].running
    const [poolId, sizeBytes] = [cluster.poolIds.nas, 17 * 2048]
    const file = { kind: 'iso', format: 'iso', sizeBytes, virtualSizeBytes: sizeBytes, sha256: '' } as const
    const config = { ...file, poolId, description: '', uploadId: newId() }
    const iso = await storageRecords(core).images.create({ name: 'setup', config, phase: 'ready', hostId: core.hostId })
    await createSimPool({ root: join(cluster.root, 'nas') }).seedImage(iso.id, 'iso', sizeBytes)
    const disks = ['sata', 'virtio'].map(bus => ({ sizeGiB: 1, poolId, bus }))
    const hardware = { firmware: 'uefi', disks, nics: [], cdromImageId: iso.id }
    const vm = new WalkVm(cluster, await make({ name: 'web', start: true, ...hardware, ...settings }))
    await vm.write()
    return vm
  }

  /** Undefined when it is deleted, or its host is down. */
  get owner() {
    return this.cluster.hosts.find(host => host.isUp && host.running.service.records().some(({ id }) => id === this.id))
  }
  get host() {
    return this.owner ?? expect.fail('no host that is up has the VM')
  }
  get service() {
    return this.host.running.service
  }
  get storage() {
    return this.host.running.storage
  }
  get shown() {
    return this.service.get(this.id).vm
  }
  get isOnSharedStorage(): boolean {
    const shared: unknown[] = Object.values(this.cluster.poolIds)
    return this.shown.config.disks.every(({ volumeId }) =>
      shared.includes(this.storage.describeVolume(volumeId)?.poolId),
    )
  }

  /** Waits for a task of its host, which must succeed. */
  async done(starting: Promise<Task | { task: Task }>): Promise<Task> {
    const { tasks } = this.host.running.core
    const started = await starting
    const task = await tasks.wait('task' in started ? started.task.id : started.id)
    expect(task.error, task.title).toBeNull()
    return task
  }

  act = (action: VmAction) => this.done(this.service.power(this.id, action, BY))
  update = (change: VmUpdate) => this.service.update(this.id, change, this.service.get(this.id).revision)
  listSnapshots = async () => (await this.service.snapshots.list(this.id)).snapshots

  async setPower(wanted: 'running' | 'off'): Promise<void> {
    const { power } = this.shown.state
    if (power === wanted || (wanted === 'off' && power === 'crashed')) return
    await this.act(wanted === 'off' ? 'stop' : power === 'paused' ? 'resume' : 'start')
  }

  async snapshot(name: string) {
    return (await this.listSnapshots()).find(each => each.name === name) ?? expect.fail(`"${name}" is missing`)
  }
  async take(name: string, { memory = false } = {}): Promise<void> {
    await this.done(this.service.snapshots.take(this.id, SnapshotCreate.parse({ name, memory }), BY))
    this.snapshots.set(name, this.content)
  }
  /** With its memory where that is offered. */
  async revert(name: string, how: SnapshotRevert = {}): Promise<Task> {
    const { id, state } = await this.snapshot(name)
    const withoutMemory = state.memoryProblem !== undefined
    return await this.done(
      this.service.snapshots.revert(
        this.id,
        id,
        { withoutMemory, discardCurrentState: how.saveAs === undefined, ...how },
        BY,
      ),
    )
  }
  async deleteSnapshot(name: string): Promise<void> {
    const { id } = await this.snapshot(name)
    this.snapshots.delete(name)
    await this.done(this.service.snapshots.remove(this.id, id, BY))
  }

  /** Ejects its ISO, and deletes it, since nothing seems to use it. */
  async deleteIso(): Promise<void> {
    await this.update({ cdromImageId: null })
    const { images } = this.cluster.hosts[0].running.storage
    for (const { id, revision } of await images.list()) await images.remove(id, revision)
  }

  /** The files that the guest has opened, or would open: those in the hypervisor, not those in the records. */
  private async files(): Promise<string[]> {
    const { live, hardware } = (await this.host.hypervisor.driver.get(this.id)) ?? expect.fail('it is not defined')
    const { disks } = live ?? hardware
    for (const disk of disks) expect((await chainOf(disk)).missing, 'a file of a disk was deleted').toBeUndefined()
    return disks.map(({ path }) => path)
  }

  async read(): Promise<Content> {
    const disks = await Promise.all((await this.files()).map(readSimDisk))
    return { disks, variables: this.host.hypervisor.variables.get(this.id) }
  }

  /** Starts the guest if it is off, and has it write new numbers. */
  async write(): Promise<void> {
    await this.setPower('running')
    const disks: number[] = []
    for (const path of await this.files()) {
      disks.push(++this.writes)
      await writeSimDisk(path, this.writes)
    }
    this.content = { disks, variables: ++this.writes }
    this.host.hypervisor.variables.set(this.id, this.writes)
  }

  /** High availability replicates the power state and the UEFI variables a moment after they have changed. */
  async replicated(): Promise<void> {
    const { store } = this.cluster
    const stored = async () => {
      await this.host.watchVms()
      const packed = (await openRecords(store, firmwareRecord).get(this.id))?.value.variables
      return [packed && Number(await unpack(packed)), (await openRecords(store, powerRecord).get(this.id))?.value.isOn]
    }
    if (this.isOnSharedStorage)
      await expect.poll(stored, SOON).toEqual([this.content.variables, this.shown.state.power !== 'off'])
    await this.cluster.settle()
  }

  /** Cuts the power of its host before the first step of `run` that has this name. */
  async cutPowerAt(step: string, run: () => Promise<unknown>) {
    const { host } = this
    await this.replicated()
    host.beforeStep = name => name === step && host.kill()
    await expect(run()).rejects.toThrow()
    await host.powerOff()
    return host
  }
}
