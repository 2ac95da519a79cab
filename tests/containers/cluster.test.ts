import { afterAll, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME } from '../system/context.ts'
import { FENCING_FAULTS } from '../system/guard.ts'
import { ProtectedVms } from '../system/protected-vms.ts'
import { affinityStage } from '../system/stages/affinity.ts'
import { notificationsStage } from '../system/stages/notifications.ts'
import { prometheusStage } from '../system/stages/prometheus.ts'
import { quotasStage } from '../system/stages/quotas.ts'
import { restartAllHosts } from '../system/stages/rolling-restart.ts'
import { expectNoFailingWorker } from '../system/stages/workers.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon } from '../system/three-hosts.ts'
import { startBmc } from './lab/bmc.ts'
import { expectFencing } from './lab/bmc-fencing.ts'
import { guardedRotationStage } from './lab/key-rotation.ts'
import { onContainers } from './lab/suite.ts'

/** What a cluster does for one guest on shared storage. The files of the rotation add the faults. */
onContainers('a cluster', { name: 'cluster', tolerated: FENCING_FAULTS }, hosts => {
  const vms = new ProtectedVms(hosts)
  let vm: Vm
  afterAll(() => vms.stop())

  it('is formed by two hosts', async () => await hosts.bootAndJoin(BRAVO))

  quotasStage(hosts)
  affinityStage(hosts)

  it('gets a third host, and protects a VM', async () => {
    await hosts.bootAndJoin(CHARLIE)
    await until('all three vote', async () => (await hosts.cluster()).members.every(({ voter }) => voter), soon)
    await vms.start('cluster')
    vm = await vms.create('shop', BRAVO.name)
  })

  it('migrates a running VM together with its local disk', async () => {
    const local = await vms.createLocal('local', BRAVO.name)
    const act = async (action: string, body?: object) =>
      await taskDone(hosts.api, await hosts.api.post(`/api/v1/vms/${local.id}/actions/${action}`, body), BUSY_MS)
    await act('migrate', { hostId: HOST_NAME, poolId: 'local', live: true })
    expect((await hosts.first.sh(`virsh -q domstate ${local.id}`)).output.trim()).toBe('running')
    expect((await hosts.first.sh('ls /srv/local/volumes')).output).toContain(local.config.disks[0]?.volumeId)
    await until('it belongs to the first host', async () => (await vms.stateOf(local)).hostName === HOST_NAME, soon)
    await act('stop')
  })

  prometheusStage(hosts)
  guardedRotationStage(hosts, vms, () => vm)

  it('restarts its hosts one at a time, while the guest keeps running', { timeout: 1_200_000 }, async () => {
    const boot = await vms.bootOf(vm)
    await restartAllHosts(hosts, { moveVms: true })
    await vms.untilProtected(vm, BRAVO.name)
    expect(await vms.bootOf(vm)).toBe(boot)
    await expectNoFailingWorker(hosts.api)
  })

  it('puts its hosts into zones, and previews the loss of one', async () => {
    for (const [name, zone] of Object.entries({ [HOST_NAME]: 'north', bravo: 'south', charlie: 'north' }))
      await hosts.api.call('PATCH', `/api/v1/cluster/members/${await vms.hostId(name)}`, { body: { zone } })
    const preview = (zone: string) => () => hosts.api.get(`/api/v1/cluster/zones/${zone}/failure-preview`)
    const restarts = expect.arrayContaining([expect.objectContaining({ name: 'shop', outcome: 'restarts' })])
    await expect.poll(preview('south'), { timeout: BUSY_MS }).toMatchObject({ keepsQuorum: true, vms: restarts })
    expect(await preview('north')()).toMatchObject({ keepsQuorum: false })
  })

  it('fences a host that is cut off through its BMC, and starts its VM elsewhere', async () => {
    using bmc = await startBmc(hosts.machineOf(BRAVO))
    await expectFencing(hosts, vms, vm, { bmc, protocol: 'redfish' })
    await vms.expectData(vm)
  })

  notificationsStage(hosts)
})
