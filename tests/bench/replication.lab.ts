import { writeFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, it } from 'vitest'
import type { Replication } from '../../mgmt/src/disaster-recovery/replication/replication.schema.ts'
import type { RecoveryPointList } from '../../mgmt/src/disaster-recovery/standby/points.schema.ts'
import type { StandbyVm } from '../../mgmt/src/disaster-recovery/standby/standby.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { FIRST_ADDRESS } from '../containers/lab/container.ts'
import { bootSecondSite, pairSites } from '../containers/lab/sites.ts'
import { onContainers } from '../containers/lab/suite.ts'
import { startDelayingRelay } from '../lib/delaying-relay.ts'
import { until } from '../lib/wait.ts'
import { StageContext } from '../system/context.ts'
import { countOnReplica, keepsCounting, runTask, startCountingGuest } from '../system/counting-guest.ts'
import { BRAVO, soon } from '../system/three-hosts.ts'
import { groupMicroseconds, groupOf, memoryMiBOf, processesOf } from './host-processes.ts'
import { RESULT, type Replications, ROUND_TRIP_MS } from './replication.ts'
import { addDayOfPoints } from './replication-points.ts'
import { sized } from './scale.ts'

const NAME = 'bench-replication'
const [SOURCE, TARGET] = [`${NAME}-alpha`, `${NAME}-bravo`]
const AGE = sized({ vms: 50, seconds: 120 }, { vms: 2, seconds: 2 })
/** With a cycle every 5 s, so that each replica applies one batch of logs within the time. */
const CPU = sized({ vms: 10, seconds: 95, idleSeconds: 20 }, { vms: 1, seconds: 5, idleSeconds: 1 })

const workersOn = (host: string) => processesOf(host, 'limiquantix-replication.service')

/** The milliseconds of CPU time that the hosts use while `work` lasts. */
async function usageDuring(work: Promise<unknown>) {
  const read = (host: string) => groupMicroseconds(groupOf(host)) / 1000
  const [source, target, at] = [read(SOURCE), read(TARGET), performance.now()]
  await work
  return { source: read(SOURCE) - source, target: read(TARGET) - target, ms: performance.now() - at }
}

onContainers('two distant sites', { name: NAME }, hosts => {
  const [source, target] = [new StageContext(), new StageContext()]
  const ids: string[] = []

  const startGuests = async (count: number) => {
    const vms: Vm[] = []
    for (let number = ids.length + 1; number <= count; number++)
      vms.push(await startCountingGuest(source, `vm-${number}`, { ticks: 18, sizeMiB: 1024 }))
    await keepsCounting(source, vms.at(-1) ?? expect.fail())
    return vms
  }
  const replicaTimes = async () =>
    (await hosts.list<StandbyVm>('standby-vms', target.api)).flatMap(({ state }) =>
      state.backupTime ? Date.parse(state.backupTime) : [],
    )
  const replicate = async (vms: Vm[], settings: object) => {
    for (const { name, id: vmId } of vms)
      ids.push((await source.api.post<Replication>('/api/v1/replications', { name, vmId, ...settings })).id)
    await until('all are copied', async () => (await replicaTimes()).length === ids.length, soon)
  }
  /** By the sequence numbers of the target's logs, so that failed and skipped cycles do not count. */
  const commits = async () => {
    const newest = await target.run(
      'for each in /srv/local/replica-logs/*; do (ls $each; ls $each/undo 2>/dev/null) | sort -n | tail -1; done',
    )
    return newest.split('\n').reduce((sum, name) => sum + Number.parseInt(name, 10), 0)
  }

  const measureCpu = async (siteId: string): Promise<Replications['cpu']> => {
    const vms = await startGuests(CPU.vms)
    await delay(CPU.idleSeconds * 1000)
    const idle = await usageDuring(delay(CPU.idleSeconds * 1000))
    expect([SOURCE, TARGET].flatMap(workersOn)).toEqual([])
    await replicate(vms, { siteId, intervalSeconds: 5 })
    await delay(CPU.idleSeconds * 1000)
    const before = await commits()
    const busy = await usageDuring(delay(CPU.seconds * 1000))
    const cycles = await until('there were cycles', async () => (await commits()) - before || undefined, soon)
    const each = (side: 'source' | 'target') => (busy[side] - (idle[side] * busy.ms) / idle.ms) / cycles
    return { cycles, source: each('source'), target: each('target') }
  }

  const keepDayOfPoints = async () => {
    const enable = async (enabled: boolean) => {
      for (const id of ids) await source.api.change('PATCH', `/api/v1/replications/${id}`, { enabled })
    }
    await enable(false)
    // Each has an undo log afterwards, and no queued one.
    for (const id of ids) await runTask(target, `/standby-vms/${id}/actions/refresh`)
    await target.run('systemctl stop limiquantix-replication')
    const [service] = processesOf(TARGET, 'limiquantixd.service')
    for (const id of ids) await addDayOfPoints(`/proc/${service}/root/srv/local/replica-logs/${id}`)
    // It would not see these files, if it has been started meanwhile.
    await target.run('systemctl stop limiquantix-replication || true')
    const resumedAt = Date.now()
    await enable(true)
    await until('all have caught up', async () => Math.min(...(await replicaTimes())) > resumedAt, soon)
  }
  const pointsOf = async (id: string) =>
    (await target.api.get<RecoveryPointList>(`/api/v1/standby-vms/${id}/recovery-points`)).items.length

  /** The workers are running, and nothing else is replicated. */
  const measureEmptyDisk = async (siteId: string): Promise<Replications['emptyDisk']> => {
    const copy = async (name: string, sizeGiB: number) => {
      const { id: vmId } = await source.createVm({ name, memoryMiB: 64, disks: [{ sizeGiB, bus: 'virtio' }] })
      const { id } = await source.api.post<Replication>('/api/v1/replications', { name, vmId, siteId, enabled: false })
      const used = await usageDuring(runTask(source, `/replications/${id}/actions/run`))
      await source.api.change('DELETE', `/api/v1/replications/${id}`)
      await target.api.change('DELETE', `/api/v1/standby-vms/${id}`)
      return { source: used.source / 1000, target: used.target / 1000 }
    }
    await copy('small', 1)
    const used = await copy('empty', 4096)
    await until('the logs are deleted', async () => (await target.run('ls /srv/local/replica-logs')) === '', soon)
    for (const host of [source, target]) await host.run('systemctl stop limiquantix-replication')
    return used
  }

  const measureAge = async (siteId: string): Promise<Replications['age']> => {
    for (const id of ids) await source.api.change('PATCH', `/api/v1/replications/${id}`, { intervalSeconds: 30 })
    await replicate(await startGuests(AGE.vms), { siteId })
    await keepDayOfPoints()
    let oldestSeconds = 0
    for (const end = Date.now() + AGE.seconds * 1000; Date.now() < end; await delay(1000)) {
      const times = await replicaTimes()
      expect(times).toHaveLength(AGE.vms)
      oldestSeconds = Math.max(oldestSeconds, (Date.now() - Math.min(...times)) / 1000)
    }
    return { ...AGE, oldestSeconds, points: Math.min(...(await Array.fromAsync(ids, pointsOf))) }
  }

  it('replicate guests that write once a second', { timeout: 3_600_000 }, async () => {
    Object.assign(source, { machine: hosts.first, api: hosts.api })
    Object.assign(target, { api: await bootSecondSite(hosts), machine: hosts.machineOf(BRAVO) })
    using relay = await startDelayingRelay({ host: FIRST_ADDRESS, port: 443 }, ROUND_TRIP_MS)
    // So that the relay is the only way.
    await target.run(`nft add rule inet no_way_in input ip saddr ${FIRST_ADDRESS} drop`)
    const siteId = await pairSites(source.api, target.api, `10.0.2.2:${relay.port}`)
    const emptyDisk = await measureEmptyDisk(siteId)
    const cpu = await measureCpu(siteId)
    console.log({ emptyDisk, cpu })
    const result: Replications = {
      emptyDisk,
      cpu,
      age: await measureAge(siteId),
      workerMiB: memoryMiBOf(workersOn(TARGET), 'RssAnon'),
    }
    expect(await countOnReplica(target, ids[0] ?? '')).toBeGreaterThan(0)
    writeFileSync(RESULT, JSON.stringify(result))
  })
})
