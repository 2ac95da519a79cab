import { expect, it } from 'vitest'
import type { Alert } from '../../../mgmt/src/model/alerts/alert.schema.ts'
import { until } from '../../lib/wait.ts'
import { BRAVO, soon } from '../../system/three-hosts.ts'
import type { ContainerHosts } from './container-hosts.ts'
import { delaySyncsOfEtcd } from './strace.ts'

/** Needs high availability, whose leases provide the commits. */
export function slowDiskStage(hosts: ContainerHosts): void {
  it('a voting host with a slow system disk raises an alert', async () => {
    const title = 'The system disk of bravo is too slow for the cluster database'
    const isRaised = async () => (await hosts.list<Alert>('alerts')).some(alert => alert.title === title)
    await until('all hosts vote', async () => (await hosts.cluster()).members.every(({ voter }) => voter), soon)
    expect(await isRaised()).toBe(false)
    using _ = delaySyncsOfEtcd(hosts.machineOf(BRAVO))
    await until(title, isRaised, soon)
  })
}
