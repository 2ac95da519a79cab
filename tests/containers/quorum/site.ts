import { afterAll, expect } from 'vitest'
import type { Cluster, JoinCode } from '../../../mgmt/src/cluster/cluster.schema.ts'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Change } from '../../../mgmt/src/host/changes/change.schema.ts'
import type { Alert } from '../../../mgmt/src/model/alerts/alert.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../../mgmt/src/storage/storage.schema.ts'
import type { VmRecoveryPreview } from '../../../mgmt/src/vms/failover/recovery.schema.ts'
import { ApiClient } from '../../lib/api.ts'
import { taskDone } from '../../lib/tasks.ts'
import { until } from '../../lib/wait.ts'
import { PASSWORD } from '../../system/context.ts'
import { FENCING_FAULTS } from '../../system/guard.ts'
import type { Machine } from '../../system/machine.ts'
import { BUSY_MS, type NfsExport, soon } from '../../system/three-hosts.ts'
import type { Container } from '../lab/container.ts'
import type { ContainerHosts } from '../lab/container-hosts.ts'
import { killed } from '../lab/health.ts'

export const POLL = { timeout: BUSY_MS, interval: 1_000 }
export const LONG = { timeout: 900_000 }
/** Without quorum, etcd does not end when it is asked to. */
export const QUORUM_FAULTS = [...FENCING_FAULTS, killed('limiquantix-etcd')]

/** The VMs that the hypervisor of a host has, or those that it runs. */
export async function domainsOn(host: Machine, which: 'all' | 'state-running'): Promise<string[]> {
  const { code, output } = await host.sh(`virsh -q list --${which} --name`)
  expect(code, output).toBe(0)
  return output.split(/\s+/).filter(Boolean).sort()
}

/** The steps of the manual, for an administrator who is logged in to one host. */
export async function administratorAt(host: Pick<Container, 'url' | 'address'>) {
  const api = await ApiClient.connect(host.url)
  await api.login(PASSWORD)
  const list = async <T>(path: string) => (await api.get<{ items: T[] }>(`/api/v1/${path}`)).items
  const run = async (path: string, body?: object) =>
    await taskDone(api, await api.post(`/api/v1/${path}`, body), BUSY_MS)
  const cluster = () => api.get<Cluster>('/api/v1/cluster')
  const member = async (name: string) =>
    (await cluster()).members.find(each => each.name === name) ?? expect.fail(`${name} is not a member`)
  const vm = (name: string) =>
    until(`${name} is listed`, async () => (await list<Vm>('vms')).find(each => each.name === name), soon)
  const lost = async (name: string) => {
    await until(`${name} is not responding`, async () => (await member(name)).status === 'unreachable', soon)
    return `cluster/members/${(await member(name)).id}`
  }
  const recoveryPreview = async (name: string) =>
    await api.get<VmRecoveryPreview>(`/api/v1/cluster/members/${(await member(name)).id}/vm-recovery`)
  const untilVm = (name: string, state: Partial<Vm['state']>) =>
    expect.poll(async () => (await vm(name)).state, POLL).toMatchObject({ taskId: null, ...state })

  return {
    api,
    list,
    run,
    cluster,
    member,
    vm,
    lost,
    untilVm,
    recoveryPreview,
    alert: (title: string) =>
      until(title, async () => (await list<Alert>('alerts?present=true')).find(each => each.title === title), soon),
    access: async () => ({ address: host.address, code: (await api.post<JoinCode>('/api/v1/cluster/code')).code }),
    startsSince: async (time: string) =>
      (await list<Task>('tasks')).filter(({ kind, createdAt }) => kind === 'vm.start' && createdAt > time),
    untilStandalone: () => until('it is standalone', async () => (await cluster()).id === null, soon),

    async untilWhole(voters: number) {
      const isWhole = async () => {
        const { members, readOnlyReason } = await cluster()
        const areOnline = members.every(({ status }) => status === 'online')
        return readOnlyReason === null && areOnline && members.filter(({ voter }) => voter).length === voters
      }
      await until('all hosts are online, with quorum', isWhole, { ...soon, deadlineMs: 2 * BUSY_MS })
    },

    /** With autostart, and a disk in the shared pool. */
    async createVm(name: string, hostName: string, more: object = {}) {
      const poolId = (await list<Pool>('pools')).find(pool => pool.name === 'nas')?.id
      const hardware = { cpus: 1, memoryMiB: 64, firmware: 'bios', disks: [{ sizeGiB: 1, poolId }] }
      await run('vms', {
        name,
        hostId: (await member(hostName)).id,
        ...hardware,
        autostart: true,
        start: true,
        ...more,
      })
      return await vm(name)
    },

    async forceQuorum() {
      await until('it is read-only', async () => (await cluster()).readOnlyReason !== null, soon)
      await run('cluster/actions/continue-alone', { confirmName: (await cluster()).name })
    },

    async recoverVms(name: string, more: object = {}) {
      const path = await lost(name)
      await until(`no member reaches ${name}`, async () => (await recoveryPreview(name)).problem === null, soon)
      await run(`${path}/actions/recover-vms`, { confirmName: name, start: true, ...more })
    },

    /** With the VMs that were not recovered before. */
    removeHost: async (name: string) =>
      await run(`${await lost(name)}/actions/declare-gone?acceptLoss=data`, { confirmName: name, recoverVms: false }),
  }
}
export type Administrator = Awaited<ReturnType<typeof administratorAt>>

/** Sets a new address on the page of the host itself, and confirms it there. */
export async function moveHost(host: Container, address: string): Promise<void> {
  const { api, cluster } = await administratorAt(host)
  const config = { method: 'static', addresses: [`${address}/24`], gateway: '10.0.2.2', dns: ['10.0.2.3'] }
  const path = `/api/v1/hosts/${(await cluster()).hostId}/management-network`
  const { id } = await api.change<Change>('PUT', path, { config, confirmWithinSeconds: 600 })
  host.address = address
  const moved = await until('it responds at its new address', () => administratorAt(host), soon)
  await until('it is confirmed', () => moved.api.post(`/api/v1/changes/${id}/actions/confirm`).then(() => true), soon)
}

/** Returns the function that creates the pool `nas`, and waits until `count` hosts use it. */
export function sharedPool(hosts: ContainerHosts) {
  let nfs: NfsExport | undefined
  afterAll(async () => await nfs?.stop())
  return async (count: number) => {
    nfs = await hosts.startNfs()
    await taskDone(hosts.api, await hosts.api.post('/api/v1/pools', { name: 'nas', source: nfs.source }), BUSY_MS)
    const online = async () =>
      (await hosts.named<Pool>('pools', 'nas')).state.hosts?.filter(({ status }) => status === 'online')
    await expect.poll(online, POLL).toHaveLength(count)
  }
}
