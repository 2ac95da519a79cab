import { expect } from 'vitest'
import type { FailoverState } from '../../mgmt/src/model/members/failover.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { GUESTS } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { uploadImage } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, StageContext } from './context.ts'
import { guardStateOf } from './guard.ts'
import { guestConsole } from './guest-console.ts'
import type { Machine } from './machine.ts'
import { BUSY_MS, type NfsExport, OTHERS, soon, type ThreeHosts } from './three-hosts.ts'

const PATH = '/api/v1/cluster/high-availability'

/** The QEMU process of a VM on a host, because libvirt may not respond. Empty when there is none. */
export const processOf = async (machine: Machine, { id }: Vm): Promise<string> =>
  (await machine.sh(`pgrep -f '^[^ ]*qemu.*${id}'`)).output.trim()

/** Test guests with their disks on an NFS server, in a cluster with high availability. */
export class ProtectedVms {
  private readonly hosts: ThreeHosts
  private nfs: NfsExport | undefined
  private poolId: string | undefined
  private questions = 0

  constructor(hosts: ThreeHosts) {
    this.hosts = hosts
  }

  async start(name: string): Promise<void> {
    const { hosts } = this
    this.nfs = await hosts.startNfs(name)
    await taskDone(hosts.api, await hosts.api.post('/api/v1/pools', { name: 'nas', source: this.nfs.source }), BUSY_MS)
    const { length } = (await hosts.cluster()).members.filter(({ role }) => role !== 'witness')
    const pool = async () => (await hosts.list<Pool>('pools')).find(({ name }) => name === 'nas')
    const isThere = async () =>
      (await pool())?.state.hosts?.filter(({ status }) => status === 'online').length === length
    await until('all hosts use the pool', isThere, soon)
    this.poolId = (await pool())?.id
    await uploadImage(hosts.api, { name: 'guest', kind: 'disk', path: GUESTS.disk })
    await hosts.api.change('PATCH', PATH, { enabled: true })
  }

  async stop(): Promise<void> {
    await this.nfs?.stop()
  }

  /** With the current session: the first host may have rebooted. */
  private get context(): StageContext {
    return Object.assign(new StageContext(), { api: this.hosts.api, machine: this.hosts.first, taskMs: BUSY_MS })
  }

  machineOf(hostName: string): Machine {
    if (hostName === HOST_NAME) return this.hosts.first
    return this.hosts.machineOf(OTHERS.find(({ name }) => name === hostName) ?? expect.fail(`${hostName} is unknown`))
  }

  async hostId(hostName: string): Promise<string> {
    const { members } = await this.hosts.cluster()
    return members.find(({ name }) => name === hostName)?.id ?? expect.fail(`${hostName} is not a member`)
  }

  /** Starts a guest that has written its name to its disk. */
  async create(name: string, hostName: string): Promise<Vm> {
    const { context } = this
    const { id: imageId } = await context.image('guest')
    const disks = [{ sizeGiB: 1, imageId, bus: 'virtio' as const, poolId: this.poolId }]
    const vm = await context.createVm({ name, hostId: await this.hostId(hostName), memoryMiB: 128, disks, start: true })
    context.machine = this.machineOf(hostName)
    using serial = await guestConsole(context, vm)
    await serial.command(`write ${name} was here`, /stored/, BUSY_MS)
    await this.untilProtected(vm, hostName)
    return vm
  }

  /** Starts a VM without a guest in the local pool, which high availability cannot protect. */
  async createLocal(name: string, hostName: string): Promise<Vm> {
    const hostId = await this.hostId(hostName)
    const pool = (await this.hosts.list<Pool>('pools')).find(({ config }) => !config.shared && config.hostId === hostId)
    return await this.context.createVm({
      name,
      hostId,
      memoryMiB: 64,
      disks: [{ sizeGiB: 1, imageId: null, bus: 'virtio', poolId: pool?.id }],
      start: true,
    })
  }

  async stateOf({ id }: Vm): Promise<Vm['state']> {
    return (await this.hosts.api.get<Vm>(`/api/v1/vms/${id}`)).state
  }

  async reportOf(hostName: string): Promise<FailoverState['hosts'][number] | undefined> {
    return (await this.hosts.api.get<FailoverState>(PATH)).hosts.find(({ name }) => name === hostName)
  }

  /** Until the cluster reports it for its host, whose guard knows of it. The only voting host arms none. */
  async untilProtected(vm: Vm, hostName: string): Promise<void> {
    const isProtected = async () => {
      const { term } = await guardStateOf(this.machineOf(hostName))
      const host = await this.reportOf(hostName)
      const isOnlyVoter = hostName === HOST_NAME && (await this.hosts.cluster()).members.length === 2
      return (isOnlyVoter || term?.vmIds.includes(vm.id)) && host?.problem === null && host.vms > 0
    }
    await until(`${vm.name} is protected on ${hostName}`, isProtected, soon)
  }

  consoleOf(vm: Vm) {
    return guestConsole(this.context, vm)
  }

  async expectData(vm: Vm, api = this.hosts.api): Promise<void> {
    using serial = await guestConsole(Object.assign(this.context, { api }), vm)
    expect((await serial.command('read', /note=(.*)[\r\n]/, BUSY_MS))[1]).toContain(`${vm.name} was here`)
  }

  /** By the kernel of the guest: it stays the same across live migrations. */
  async bootOf(vm: Vm): Promise<string | undefined> {
    using serial = await guestConsole(this.context, vm)
    // The console begins with earlier output, and so with earlier responses.
    const label = `boot${++this.questions}`
    const command = `sh echo ${label}=$(cat /proc/sys/kernel/random/boot_id)`
    return (await serial.command(command, new RegExp(`${label}=([0-9a-f-]{36})`), BUSY_MS))[1]
  }

  async moveTo(vm: Vm, hostName: string): Promise<void> {
    const { api } = this.hosts
    const move = { hostId: await this.hostId(hostName), live: true }
    // An emulated host may not respond for a moment.
    const migrate = () => api.post<{ taskId: string }>(`/api/v1/vms/${vm.id}/actions/migrate`, move)
    await taskDone(api, await until(`${vm.name} may move to ${hostName}`, migrate, soon), BUSY_MS)
    await this.untilProtected(vm, hostName)
  }
}
