import { jobKind } from '../../backups/backup.kind.ts'
import type { Core } from '../../core/api/ports.ts'
import { inProjectOf, projectIdOf } from '../../core/api/project-id.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { nextTurn } from '../../core/lib/in-slices.ts'
import { usedByEach } from '../../core/quotas/allocations.ts'
import { quotaRecordOf } from '../../core/quotas/quota.kind.ts'
import { QuotaLimits } from '../../core/quotas/quota.schema.ts'
import type { Host } from '../../host/overview/host.schema.ts'
import { silenceKind } from '../../model/alerts/notification.kind.ts'
import { projectKind } from '../../model/projects/project.kind.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { Vm } from '../../model/vms/vm.schema.ts'
import { volumeKind } from '../../storage/storage.kind.ts'
import { pressureOf } from '../insights/pressure.rules.ts'
import type { MonitoringPort } from '../monitoring.port.ts'
import { cephFamilies, clusterFamilies } from './cluster-families.rules.ts'
import { exposition, type Rendered, rendered } from './exposition.rules.ts'
import { alertFamilies, buildFamily, hostFamilies, poolFamilies, vmFamilies } from './families.rules.ts'
import type { MachineDriver } from './machine.driver.ts'
import { healthFamilies, machineFamilies } from './machine-families.rules.ts'
import { slowReadings } from './slow-readings.ts'
import { backupFamilies, projectFamilies } from './workload-families.rules.ts'

/** VMs in one turn of the event loop. Each has about forty samples. */
const SLICE = 100

async function quotasIn(store: Core['store']) {
  const usedBy = await usedByEach(store)
  const withQuota = async ({ id, name }: { id: string; name: string }) => {
    const limits = await openRecords(store, quotaRecordOf(id)).get(id)
    return { id, name, config: limits?.value ?? QuotaLimits.parse({}), state: usedBy(id) }
  }
  return await Promise.all((await readKind(store, projectKind).list()).map(withQuota))
}

async function alertsIn(store: Core['store'], port: MonitoringPort) {
  const vms = readKind(store, vmKind)
  const active = port.alerts().filter(({ endedAt }) => endedAt === null)
  const tagged = active.map(async alert => {
    const vm = alert.resource.kind === 'vms' ? await vms.get(alert.resource.id) : undefined
    return { ...alert, ...inProjectOf(vm ?? {}), tags: vm?.config.tags ?? [] }
  })
  const silences = (await readKind(store, silenceKind).list()).map(({ config }) => config)
  return alertFamilies(await Promise.all(tagged), silences, Date.now())
}

async function backupsIn(store: Core['store'], port: MonitoringPort) {
  const jobs = await readKind(store, jobKind).list()
  const hostIds = port.hosts().map(({ id }) => id)
  return jobs.length === 0 ? [] : backupFamilies(jobs, await port.backupInventory(), hostIds, Date.now())
}

/** The text of `/metrics`, in pieces. */
export function createScrape(
  core: Pick<Core, 'store' | 'hostId'>,
  port: MonitoringPort,
  machine: MachineDriver,
  version: string,
): () => Promise<string[]> {
  const volumes = readKind(core.store, volumeKind)
  const projects = readKind(core.store, projectKind)
  const slow = {
    disks: slowReadings(600, port.diskHealth),
    mirror: slowReadings(60, port.mirror),
    time: slowReadings(60, port.time),
    sensors: slowReadings(60, machine.temperatures),
    ceph: slowReadings(60, port.disksOfPool),
  }
  const hardware = async (host: Host) => {
    const { id, state } = host
    const [disks, mirror, time, sensors] = await Promise.all([
      slow.disks(id),
      slow.mirror(id),
      slow.time(id),
      slow.sensors(id),
    ])
    const networks = await port.hostNetworks(id).catch(() => undefined)
    const health = { disks, mirror, time, sensors, certificate: port.certificate(), networks }
    return [
      ...machineFamilies(host, await machine.read(state.nics.map(nic => nic.name))),
      ...healthFamilies(host, health),
    ]
  }
  const measured = async (vm: Vm) => {
    const counters = port.vmCounters(vm.id)
    const disks = await Promise.all(vm.config.disks.map(({ volumeId }) => volumes.get(volumeId)))
    const recent = port.vmRecentLoad(vm.id)
    return {
      ...vm,
      project: (await projects.get(projectIdOf(vm)))?.name ?? '',
      counters,
      pressure: recent && pressureOf(vm.config, recent),
      diskBytes: disks.reduce((sum, volume) => sum + (volume?.config.sizeBytes ?? 0), 0),
    }
  }
  const ofVms = async () => {
    const [parts, vms]: [Rendered[], Vm[]] = [[], await port.vms()]
    for (let from = 0; from < vms.length; from += SLICE) {
      if (from > 0) await nextTurn()
      parts.push(...vmFamilies(await Promise.all(vms.slice(from, from + SLICE).map(measured))).map(rendered))
    }
    return parts
  }
  return async () => {
    const hosts = port.hosts().map(host => ({ ...host, counters: port.hostCounters(host.id) }))
    const own = hosts.find(({ id }) => id === core.hostId)
    const pools = await port.pools()
    const onCeph = pools.filter(({ config }) => config.type === 'ceph')
    return exposition([
      buildFamily(version),
      ...hostFamilies(hosts),
      ...(own ? await hardware(own) : []),
      ...(await ofVms()),
      ...poolFamilies(pools.map(pool => ({ ...pool, ...port.poolTrend(pool.id) }))),
      ...cephFamilies(await Promise.all(onCeph.map(async pool => ({ pool, ceph: await slow.ceph(pool.id) })))),
      ...clusterFamilies(await port.cluster()),
      ...(await alertsIn(core.store, port)),
      ...(await backupsIn(core.store, port)),
      ...projectFamilies(await quotasIn(core.store)),
    ])
  }
}
