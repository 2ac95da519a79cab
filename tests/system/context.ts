import { expect } from 'vitest'
import type { Vm, VmCreate } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Network } from '../../mgmt/src/network/network.schema.ts'
import type { Image } from '../../mgmt/src/storage/storage.schema.ts'
import type { ApiClient } from '../lib/api.ts'
import type { Visitor } from '../lib/browser.ts'
import { emptyBin } from '../lib/recycle-bin.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import type { Machine } from './machine.ts'

export const PASSWORD = 'correct horse battery staple'
export const HOST_NAME = 'lqx-test'

/**
 * Starting a VM takes about 10 s under emulation, booting its guest as long again; both take longer when the machine is
 * busy.
 */
export const GUEST_MS = 180_000
export const TASK_MS = 180_000

/** Beside Ceph, or after a failover, hosts with a kernel of their own are too small to have a budget for their guests. */
export const liftMemoryLimit = (api: ApiClient) => api.change('PUT', '/api/v1/settings/memory', { limitPercent: null })

/** Shared by the stages of a suite. Earlier stages fill it; reading a missing value throws. */
export class StageContext {
  /** Time for a task. Several appliances at once need more. */
  taskMs = TASK_MS
  private readonly things = new Map<string, unknown>()

  private take<T>(key: string): T {
    const thing = this.things.get(key)
    if (thing === undefined) throw new Error(`an earlier stage failed before it made the ${key}`)
    // Every key is written by one setter below, with the type of its getter.
    return thing as T
  }

  get machine(): Machine {
    return this.take('machine')
  }
  set machine(value: Machine) {
    this.things.set('machine', value)
  }
  get api(): ApiClient {
    return this.take('api')
  }
  set api(value: ApiClient) {
    this.things.set('api', value)
  }
  get visitor(): Visitor {
    return this.take('visitor')
  }
  set visitor(value: Visitor) {
    this.things.set('visitor', value)
  }

  /** Runs a command in the appliance's debug shell; throws when it fails. Returns its output, trimmed. */
  async run(command: string, deadlineMs?: number): Promise<string> {
    const { code, output } = await this.machine.sh(command, deadlineMs)
    if (code !== 0) throw new Error(`in the appliance: ${command}: exit code ${code}\n${output}`)
    return output.trim()
  }

  /** The second channel: libvirt's own state, queried inside the appliance. It waits while a guest keeps QEMU busy. */
  async virsh(args: string): Promise<string> {
    return await this.run(`virsh -q ${args}`, TASK_MS)
  }

  async vm(name: string): Promise<Vm> {
    const list = await this.api.get<{ items: Vm[] }>('/api/v1/vms?limit=1000')
    const vm = list.items.find(item => item.name === name)
    if (vm === undefined) throw new Error(`there is no VM "${name}"`)
    return vm
  }

  async image(name: string): Promise<Image> {
    const list = await this.api.get<{ items: Image[] }>('/api/v1/images?limit=1000')
    const image = list.items.find(item => item.name === name)
    if (image === undefined) throw new Error(`there is no image "${name}"`)
    return image
  }

  async network(name: string): Promise<Network> {
    const list = await this.api.get<{ items: Network[] }>('/api/v1/networks')
    const network = list.items.find(item => item.name === name)
    if (network === undefined) throw new Error(`there is no network "${name}"`)
    return network
  }

  async createVm(input: Partial<VmCreate> & { name: string }): Promise<Vm> {
    const body = { cpus: 1, memoryMiB: 256, firmware: 'bios', ...input }
    await taskDone(this.api, await this.api.post<{ taskId: string }>('/api/v1/vms', body), this.taskMs)
    // The VM may be on another host, whose part of the list arrives with a delay.
    const { id } = await until(`${input.name} is listed`, () => this.vm(input.name), { deadlineMs: this.taskMs })
    return await this.api.get<Vm>(`/api/v1/vms/${id}`)
  }

  /** Requests a power action and waits for its task. */
  async act(vmId: string, action: string): Promise<void> {
    const accepted = await this.api.post<{ taskId: string }>(`/api/v1/vms/${vmId}/actions/${action}`)
    await taskDone(this.api, accepted, this.taskMs)
  }

  readonly emptyBin = () => emptyBin(this.api, this.taskMs)

  /** For good, so that its files are gone. */
  async deleteVm(vmId: string): Promise<void> {
    const accepted = await this.api.change<{ taskId: string }>('DELETE', `/api/v1/vms/${vmId}`)
    await taskDone(this.api, accepted, this.taskMs)
    await this.emptyBin()
  }

  /** Also deletes the volumes that were only attached to it. */
  async deleteVmAndVolumes(vmId: string): Promise<void> {
    const { disks } = (await this.api.get<Vm>(`/api/v1/vms/${vmId}`)).config
    await this.deleteVm(vmId)
    for (const { volumeId } of disks.filter(disk => disk.attached))
      await taskDone(this.api, await this.api.change('DELETE', `/api/v1/volumes/${volumeId}`), this.taskMs)
    await this.emptyBin()
  }

  /** Waits until both the API and libvirt report this power state for the VM. */
  async expectPower(
    vm: Pick<Vm, 'id' | 'name'>,
    power: 'running' | 'off' | 'crashed' | 'paused',
    deadlineMs = 120_000,
  ) {
    const words = { running: 'running', off: 'shut off', crashed: 'shut off', paused: 'paused' }
    await until(
      `the API says that ${vm.name} is ${power}`,
      async () => (await this.api.get<Vm>(`/api/v1/vms/${vm.id}`)).state.power === power,
      { deadlineMs },
    )
    expect(await this.virsh(`domstate ${vm.id}`)).toBe(words[power])
  }

  /** Files of the pool once the recycle bin is purged, as paths below /srv/local. */
  async poolFiles(): Promise<string[]> {
    await this.emptyBin()
    const listing = await this.run('cd /srv/local && find images volumes uploads -type f')
    return listing === '' ? [] : listing.split(/\s+/).sort()
  }
}
