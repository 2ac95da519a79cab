import { readlinkSync, writeFileSync } from 'node:fs'
import { basename } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { StandbyVm } from '../../mgmt/src/disaster-recovery/standby/standby.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool, Volume } from '../../mgmt/src/storage/storage.schema.ts'
import { bootSecondSite, pairSites } from '../containers/lab/sites.ts'
import { onContainers } from '../containers/lab/suite.ts'
import { sendBytes } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import type { Accepted } from '../system/backup-requests.ts'
import { HOST_NAME, StageContext } from '../system/context.ts'
import { BRAVO, CHARLIE, soon } from '../system/three-hosts.ts'
import { ofProcess, processesOf } from './host-processes.ts'
import { sized } from './scale.ts'
import { type Cost, costPerGiB, usageDuring } from './thread-usage.ts'
import { describeCost, type OnHosts, RESULT } from './threads.ts'
import { costOfUploads, sendByHttp2 } from './threads-uploads.ts'

const NAME = 'bench-threads'
const SIZES = sized<[number, number]>([16, 208], [1, 16])
/** Each request counts for the API's thread. */
const SELDOM = { deadlineMs: 900_000, everyMs: sized(3_000, 500) }

/** The service of a host, and its other processes by their program. Workers run the executable of the service. */
function processesOn(side: string, host: string): Record<string, number[]> {
  const service = Math.min(...processesOf(`${NAME}-${host}`, 'limiquantixd.service', 'limiquantixd'))
  const labelOf = (pid: number) => {
    const program = ofProcess(() => basename(readlinkSync(`/proc/${pid}/exe`))) ?? 'ended'
    return `${side} ${pid === service ? 'service' : program.replace('limiquantixd', 'worker')}`
  }
  const byLabel = Map.groupBy(processesOf(`${NAME}-${host}`, '*'), labelOf)
  // The threads of a process that is ending keep the label that they had.
  byLabel.delete(`${side} ended`)
  // Only in a container does it forward packets itself. On a host, the kernel does.
  byLabel.delete(`${side} ovs-vswitchd`)
  return Object.fromEntries(byLabel)
}

onContainers('the threads of transfers', { name: NAME }, hosts => {
  const context = new StageContext()
  const result: Partial<OnHosts> = {}
  let vms = 0
  afterAll(() => writeFileSync(RESULT, JSON.stringify(result)))

  const note = (key: keyof OnHosts, cost: Cost) => {
    console.log(key, describeCost(cost, 10), `SHA-256 ${cost.sha256.toFixed(2)}`)
    result[key] = cost
  }
  const createVm = async (mib: number): Promise<Vm> => {
    Object.assign(context, { machine: hosts.first, api: hosts.api })
    const disks = [{ sizeGiB: 1, bus: 'virtio' as const }]
    const vm = await context.createVm({ name: `vm-${++vms}`, hostId: HOST_NAME, memoryMiB: 64, disks })
    const { state } = await hosts.api.get<Volume>(`/api/v1/volumes/${vm.config.disks[0]?.volumeId}`)
    const write = `qemu-io -c 'write -q -s /srv/local/random 1M ${mib}M' ${state.files[0]}`
    await context.run(`head -c ${mib}M /dev/urandom >/srv/local/random && ${write} && rm /srv/local/random`, 180_000)
    return vm
  }
  const run = async (path: string, body?: object): Promise<Accepted> => {
    const accepted = await hosts.api.post<Accepted>(`/api/v1/${path}`, body)
    const ended = async () => {
      const task = await hosts.api.get<Task>(`/api/v1/tasks/${accepted.taskId}`)
      return ['pending', 'running'].includes(task.status) ? undefined : task
    }
    expect(await until('the task has ended', ended, SELDOM)).toMatchObject({ status: 'succeeded' })
    return accepted
  }
  /** `prepare` returns the transfer. */
  const measure = async (
    key: keyof OnHosts,
    target: string | undefined,
    prepare: (vm: Vm) => Promise<() => Promise<unknown>>,
  ) => {
    const processes = () => ({ ...processesOn('source', 'alpha'), ...(target && processesOn('target', target)) })
    const cost = await costPerGiB(SIZES, async mib => await usageDuring(processes, await prepare(await createVm(mib))))
    note(key, cost)
  }

  it.each([
    ['http1', sendBytes],
    ['http2', sendByHttp2],
  ] as const)('in an upload by %s', { timeout: 3_600_000 }, async (key, send) =>
    note(key, await costOfUploads(hosts.api, send, () => processesOn('target', 'alpha'))),
  )

  it('in an OVA export', { timeout: 3_600_000 }, async () => {
    await measure('ova', undefined, async vm => () => run(`vms/${vm.id}/actions/export`))
  })

  it('in the copy of a first replica', { timeout: 3_600_000 }, async () => {
    const other = await bootSecondSite(hosts)
    const siteId = await pairSites(hosts.api, other)
    await measure('replica', BRAVO.name, async ({ id: vmId, name }) => {
      await context.act(vmId, 'start')
      const isCopied = async () =>
        (await hosts.list<StandbyVm>('standby-vms', other)).some(each => each.name === name && each.state.backupTime)
      return async () => {
        await hosts.api.post('/api/v1/replications', { name, vmId, siteId, intervalSeconds: 3600 })
        await until('it is copied', isCopied, SELDOM)
      }
    })
  })

  it('in a cold migration', { timeout: 3_600_000 }, async () => {
    await hosts.bootAndJoin(CHARLIE)
    const { id: hostId } = await hosts.named<Host>('hosts', CHARLIE.name)
    const usablePool = async () =>
      (await hosts.list<Pool>('pools')).find(
        ({ config, state }) => config.hostId === hostId && state.status === 'online',
      )
    const { id: poolId } = await until('the new host has its pool', usablePool, soon)
    await measure('migration', CHARLIE.name, async vm => () => run(`vms/${vm.id}/actions/migrate`, { hostId, poolId }))
  })
})
