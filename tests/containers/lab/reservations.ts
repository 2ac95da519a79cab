import { afterAll, expect, it } from 'vitest'
import type { Task } from '../../../mgmt/src/core/tasks/task.schema.ts'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import { taskDone } from '../../lib/tasks.ts'
import { HOST_NAME } from '../../system/context.ts'
import { ProtectedVms, processOf } from '../../system/protected-vms.ts'
import { eventually, LONG } from '../../system/routed-site.ts'
import { BRAVO } from '../../system/three-hosts.ts'
import type { ContainerHosts } from './container-hosts.ts'

const PATH = '/api/v1/resource-pools'
const REASON = 'reservations of resource pools'

/** Resource pools that reserve more than one of two hosts has. */
export function reservationsStage(hosts: ContainerHosts): void {
  const vms = new ProtectedVms(hosts)
  afterAll(() => vms.stop())

  it('form a cluster', LONG, async () => await hosts.bootAndJoin(BRAVO))

  it('keep VMs apart whose reserved CPUs do not fit on one host', LONG, async () => {
    const { api } = hosts
    const run = async (path: string, body = {}) => await taskDone(api, await api.post(`/api/v1/${path}`, body))
    const cpus = Number((await hosts.first.sh('nproc --all')).output)
    await api.post(PATH, { name: 'build', cpuReservation: 2 * cpus })
    const member = { cpus, memoryMiB: 64, firmware: 'bios', resourcePoolId: 'build', start: true }
    await run('vms', { ...member, name: 'first', hostId: HOST_NAME })
    // Without the reservation, the next VM would avoid this busier host.
    await run('vms', { ...member, name: 'ballast', memoryMiB: 4096, resourcePoolId: null, hostId: BRAVO.name })
    await run('vms', { ...member, name: 'second' })
    expect((await hosts.machineOf(BRAVO).sh('virsh -q domstate second')).output.trim()).toBe('running')
    const migrate = () => run('vms/second/actions/migrate', { hostId: HOST_NAME, live: true })
    await expect(migrate()).rejects.toThrow(`too few CPUs for the ${REASON}`)
    await api.change('PATCH', `${PATH}/build`, { cpuReservation: cpus })
    await migrate()
    for (const name of ['first', 'second', 'ballast']) await run(`vms/${name}/actions/stop`)
  })

  it('place a large VM only in the resource pool', LONG, async () => {
    const { state } = await hosts.named<Host>('hosts', BRAVO.name)
    const shareOfHost = (share: number) => Math.round((share * state.memoryBytes) / 2 ** 27) * 128
    await hosts.api.post(PATH, { name: 'shop', memoryReservationMiB: shareOfHost(1.5) })
    const create = (more = {}) =>
      hosts.api.post('/api/v1/vms?dryRun=true', { name: 'large', memoryMiB: shareOfHost(0.6), ...more })
    await expect(create()).rejects.toThrow(REASON)
    expect(await create({ resourcePoolId: 'shop' })).toMatchObject({ name: 'large' })
  })

  it('fail over its VM, and another one only when the reservation is reduced', LONG, async () => {
    await vms.start('reserved-memory')
    const [member, other] = [await vms.create('member', BRAVO.name), await vms.create('other', BRAVO.name)]
    await hosts.api.change('PATCH', '/api/v1/vms/member', { resourcePoolId: 'shop' })
    await hosts.machineOf(BRAVO).off()
    const restarted = { power: 'running', hostName: HOST_NAME }
    await eventually(() => vms.stateOf(member)).toMatchObject(restarted)
    const log = async () => {
      const failover = (await hosts.list<Task>('tasks')).find(({ kind }) => kind === 'cluster.failover')
      return (await hosts.api.get<Task>(`/api/v1/tasks/${failover?.id}`)).log.map(({ message }) => message).join('\n')
    }
    await eventually(log).toMatch(new RegExp(`other.*${REASON}`))
    expect(await processOf(hosts.first, other)).toBe('')

    await hosts.api.change('PATCH', `${PATH}/shop`, { memoryReservationMiB: 256 })
    await eventually(() => vms.stateOf(other)).toMatchObject(restarted)
    await vms.expectData(other)
  })
}
