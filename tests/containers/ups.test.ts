import { afterAll, expect, it } from 'vitest'
import type { Task } from '../../mgmt/src/core/tasks/task.schema.ts'
import type { HostUps } from '../../mgmt/src/host/ups/ups.schema.ts'
import type { Alert } from '../../mgmt/src/model/alerts/alert.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { NUT_LOGIN, type NutServer, startNutServer } from '../../mgmt/src/testing/nut-server.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, StageContext } from '../system/context.ts'
import { guestConsole } from '../system/guest-console.ts'
import { ProtectedVms, processOf } from '../system/protected-vms.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon } from '../system/three-hosts.ts'
import { tolerate } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'

onContainers('a cluster with high availability on a UPS', { name: 'ups' }, hosts => {
  const vms = new ProtectedVms(hosts)
  let nut: NutServer
  let database: Vm
  let web: Vm
  let paths: string[]
  afterAll(async () => await Promise.all([vms.stop(), nut?.stop()]))

  const untilAll = (what: string, holds: (state: HostUps['state'], at: number) => boolean) =>
    until(
      what,
      async () =>
        (await Promise.all(paths.map(path => hosts.api.get<HostUps>(path)))).map(({ state }) => state).every(holds),
      soon,
    )

  it('has three hosts, and protected VMs on two of them', { timeout: 1_200_000 }, async () => {
    nut = await startNutServer()
    for (const other of [BRAVO, CHARLIE]) await hosts.bootAndJoin(other)
    await vms.start('ups')
    database = await vms.create('database', HOST_NAME)
    web = await vms.create('web', BRAVO.name)
    await hosts.api.change('PATCH', `/api/v1/vms/${database.id}`, { startOrder: { position: 1 } })
    paths = await Promise.all(
      [HOST_NAME, BRAVO.name, CHARLIE.name].map(async name => `/api/v1/hosts/${await vms.hostId(name)}/ups`),
    )
    for (const path of paths) {
      await hosts.api.change('PUT', path.replace(/ups$/, 'guest-shutdown'), { timeoutSeconds: 600 })
      await hosts.api.change('PUT', path, { devices: [`rack@10.0.2.2:${nut.port}`], ...NUT_LOGIN })
    }
    await expect.poll(nut.logins).toBe(3)
  })

  it('shuts the VMs down in order across hosts, and only then powers the hosts off', async () => {
    // The last host has no quorum, so its service may wait for the cluster until its own time limit for stopping.
    tolerate(/limiquantixd\.service: Failed with result 'exit-code'/)
    // Its guest ignores the power button until the test lets it continue.
    using serial = await guestConsole(
      Object.assign(new StageContext(), { api: hosts.api, machine: hosts.machineOf(BRAVO) }),
      web,
    )
    await serial.command('sh kill -STOP $(pidof dd); echo held=$?', /held=0/, BUSY_MS)
    await nut.report('OB LB', 10)
    await untilAll(
      'only the empty host has finished',
      ({ phase }, at) => phase === (at < 2 ? 'shutting-down' : 'waiting'),
    )
    const isAlerted = async () =>
      (await hosts.list<Alert>('alerts')).filter(({ title }) => title.includes('for a power outage')).length === 3
    await until('each host has raised an alert', isAlerted, soon)
    expect(await processOf(hosts.first, database)).not.toBe('')

    await serial.command('sh kill -CONT $(pidof dd)', /POWER-BUTTON/, BUSY_MS)
    for (const host of hosts.all) await until(`${host.name} is off`, async () => !(await host.isRunning()), soon)
  })

  it('comes back with each VM on its host when the battery has recharged, without a failover', {
    timeout: 1_200_000,
  }, async () => {
    await nut.report('OL CHRG', 20)
    await Promise.all(hosts.all.map(host => host.boot()))
    await until('the first host responds', () => hosts.logIn().then(() => true), soon)
    await hosts.allOnline()
    await untilAll(
      'they wait for the battery',
      ({ phase, devices }) => phase === 'waiting' && devices[0]?.status === 'online',
    )
    expect(await processOf(hosts.first, database)).toBe('')
    expect((await hosts.first.sh(`cat /var/lib/limiquantix/serial/${database.id}.log`)).output).toContain(
      'POWER-BUTTON',
    )

    await nut.report('OL CHRG', 80)
    await vms.untilProtected(database, HOST_NAME)
    await vms.untilProtected(web, BRAVO.name)
    const kinds = (await hosts.list<Task>('tasks?limit=200')).map(({ kind }) => kind)
    expect(kinds.filter(kind => /failover|restart|outage/.test(kind))).toEqual(Array(3).fill('host.power-outage'))
  })
})
