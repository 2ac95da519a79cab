import { expect, it } from 'vitest'
import type { HealthReport } from '../../mgmt/src/host/health/health.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import { until } from '../lib/wait.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon } from '../system/three-hosts.ts'
import type { ContainerHosts } from './lab/container-hosts.ts'
import { onContainers } from './lab/suite.ts'

/** Of the workers that run on every host, these wait longest for their first run. */
const SLOW = ['ceph', 'pool-space', 'storage-garbage', 'networks']

/** A worker that fails logs only a warning, which the check of the journals does not notice. */
export function backgroundWorkStage(hosts: ContainerHosts): void {
  const workersOf = async ({ id }: Host) => (await hosts.api.get<HealthReport>(`/api/v1/hosts/${id}/health`)).workers

  const expectWorking = async (host: Host, names: readonly string[]) => {
    const before = await workersOf(host)
    const haveRun = async () => {
      const now = await workersOf(host)
      const runs = (all: typeof now, name: string) => all.find(each => each.name === name)?.runs ?? 0
      return names.every(name => runs(now, name) > runs(before, name))
    }
    await until(`${names.join(', ')} have run on ${host.name}`, haveRun, soon)
    const failures = async () => (await workersOf(host)).filter(({ status }) => status === 'failing')
    await expect.poll(failures, { interval: 2_000, timeout: BUSY_MS }).toEqual([])
  }
  const expectAllWorking = async (names: readonly string[]) =>
    await Promise.all((await hosts.list<Host>('hosts')).map(host => expectWorking(host, names)))

  it('no background work fails on a standalone host', { timeout: 3 * BUSY_MS }, async () => {
    expect(await expectAllWorking(SLOW)).toHaveLength(1)
  })

  it('joining starts the work of the cluster, and none fails on a witness', { timeout: 6 * BUSY_MS }, async () => {
    await hosts.bootAndJoin(BRAVO)
    await hosts.bootAndJoin(CHARLIE, 'witness')
    expect(await expectAllWorking([...SLOW, 'cluster', 'heartbeats'])).toHaveLength(3)
  })
}

onContainers('the background work of hosts', { name: 'workers' }, backgroundWorkStage)
