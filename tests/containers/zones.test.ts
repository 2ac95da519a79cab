import { afterAll, expect, it } from 'vitest'
import type { Zone } from '../../mgmt/src/cluster/zones/zone.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME } from '../system/context.ts'
import { FENCING_FAULTS } from '../system/guard.ts'
import { ProtectedVms, processOf } from '../system/protected-vms.ts'
import { BRAVO, BUSY_MS, CHARLIE, DELTA, ECHO, soon } from '../system/three-hosts.ts'
import type { Container } from './lab/container.ts'
import { onContainers } from './lab/suite.ts'

const LONG = { timeout: 1_200_000 }
const ZONES = { [HOST_NAME]: 'north', bravo: 'north', charlie: 'south', delta: 'south' }
const tolerated = [
  ...FENCING_FAULTS,
  /^limiquantix-guard: (this host has lost its storage|a protected VM cannot be paused)/,
  // A host keeps trying to mount the pool that it has lost.
  /^systemd: limiquantix-run-\S+ Failed with result/,
  // libvirt restores the owner of the disks of a VM that has ended.
  /^libvirtd: .*\/run\/limiquantix-pools\//s,
]

const eventually = <T>(read: () => Promise<T>) => expect.poll(read, { timeout: BUSY_MS, interval: 1_000 })
const run = async (host: Container, command: string) => expect(await host.sh(command)).toMatchObject({ code: 0 })

onContainers('two zones and a witness', { name: 'zones', tolerated }, hosts => {
  const vms = new ProtectedVms(hosts)
  const south = () => [CHARLIE, DELTA].map(other => hosts.machineOf(other))
  let web: Vm
  afterAll(() => vms.stop())

  const pool = () => hosts.named<Pool>('pools', 'nas')
  /** The export disappears, and cannot be mounted again. */
  const losePool = async (host: Container) =>
    await run(
      host,
      `mount --bind /usr/bin/false /usr/sbin/mount.nfs && umount --lazy /run/limiquantix-pools/${(await pool()).id}`,
    )

  /** Waits until web has a process on one of these hosts, which is then its only one, and prints how long that took. */
  const expectRestart = async (fault: string, targets: readonly Container[]) => {
    const began = performance.now()
    const countOn = async (all: readonly Container[]) =>
      (await Promise.all(all.map(host => processOf(host, web)))).filter(pid => /^\d/.test(pid)).length
    await until('web restarts', async () => (await countOn(targets)) > 0, soon)
    console.log(`${fault}: web restarted after ${Math.round((performance.now() - began) / 1000)} s`)
    expect(await countOn(hosts.all.filter(({ hasPower }) => hasPower))).toBe(1)
  }
  const untilProtectedIn = async (...names: string[]) => {
    await eventually(() => vms.stateOf(web)).toMatchObject({
      power: 'running',
      hostName: expect.toBeOneOf(names),
      taskId: null,
    })
    await vms.untilProtected(web, (await vms.stateOf(web)).hostName)
  }

  it('give each zone one of three votes, and then two of five', LONG, async () => {
    const assign = async (...names: (keyof typeof ZONES)[]) => {
      for (const name of names) {
        const path = `/api/v1/cluster/members/${await vms.hostId(name)}`
        await eventually(() => hosts.api.call('PATCH', path, { body: { zone: ZONES[name] } })).toMatchObject({
          status: 200,
        })
      }
    }
    const haveVotes = (votes: number) =>
      eventually(() => hosts.list<Zone>('cluster/zones')).toMatchObject(
        ['north', 'south'].map(name => ({ name, votes, neededForQuorum: false })),
      )
    await hosts.bootAndJoin(BRAVO)
    await hosts.bootAndJoin(ECHO, 'witness')
    await hosts.bootAndJoin(CHARLIE)
    await assign(HOST_NAME, 'bravo', 'charlie')
    await haveVotes(1)
    await hosts.bootAndJoin(DELTA)
    await assign('delta')
    await haveVotes(2)
  })

  it('restart a VM in its zone when its host loses the pool, and leave a local VM alone', LONG, async () => {
    await vms.start('zones')
    web = await vms.create('web', HOST_NAME)
    const local = await vms.createLocal('local', HOST_NAME)
    const pid = await processOf(hosts.first, local)
    using serial = await vms.consoleOf(web)
    const webPid = await processOf(hosts.first, web)
    await losePool(hosts.first)
    // QEMU keeps its files open, so the guest only counts as cut off once it writes no more.
    const isOffline = async () => (await pool()).state.hosts?.some(({ status }) => status === 'offline')
    await until('the pool is offline', isOffline, soon)
    const end = performance.now() + 40_000
    while (performance.now() < end) await serial.command('write web was here', /stored/, BUSY_MS)
    expect(await processOf(hosts.first, web)).toBe(webPid)
    await expectRestart('lost pool', [hosts.machineOf(BRAVO)])
    await untilProtectedIn('bravo')
    expect([await processOf(hosts.first, local), hosts.first.resets]).toEqual([pid, []])
    await taskDone(hosts.api, await hosts.api.post(`/api/v1/vms/${local.id}/actions/stop`))
  })

  it('restart it in the zone that keeps the pool in a split, after a reset of its host', LONG, async () => {
    const bravo = hosts.machineOf(BRAVO)
    const north = `{ ${hosts.first.address}, ${bravo.address} }`
    const drop = (hook: string, field: string) =>
      `chain ${hook} { type filter hook ${hook} priority 0; ip ${field} ${north} drop; ip6 ${field} != ::1 drop; };`
    // The guard cannot bring a frozen process to rest, just as one that waits for its storage.
    const pid = await processOf(bravo, web)
    await run(
      bravo,
      `cd /sys/fs/cgroup && mkdir stuck && echo ${pid} >stuck/cgroup.procs && echo 1 >stuck/cgroup.freeze`,
    )
    await losePool(bravo)
    await Promise.all(
      south().map(host => run(host, `nft 'table inet split { ${drop('input', 'saddr')} ${drop('output', 'daddr')} }'`)),
    )
    // A server spends minutes in its firmware. A container would be back at once, and with its pool.
    const isBooting = async () =>
      bravo.resets.length > 0 && (await bravo.sh('test ! -e /sys/fs/cgroup/stuck')).code === 0
    const staysDown = until('bravo is reset', isBooting, soon).then(() => bravo.off())
    await Promise.all([staysDown, expectRestart('split', south())])
    expect(hosts.all.filter(({ resets }) => resets.length > 0).map(({ name }) => name)).toEqual([bravo.name])

    for (const host of south()) await run(host, 'nft delete table inet split')
    await run(hosts.first, 'umount --lazy /usr/sbin/mount.nfs')
    await hosts.boot(BRAVO)
    await hosts.allOnline()
    await untilProtectedIn('charlie', 'delta')
  })

  it('restart it in the other zone when its own loses power, with its data', LONG, async () => {
    const preview = () => hosts.api.get('/api/v1/cluster/zones/south/failure-preview')
    await eventually(preview).toMatchObject({ keepsQuorum: true, vms: [{ name: 'web', outcome: 'restarts' }] })
    await Promise.all(south().map(host => host.off()))
    await expectRestart('lost zone', [hosts.first, hosts.machineOf(BRAVO)])
    await untilProtectedIn(HOST_NAME, 'bravo')
    await vms.expectData(web)
  })
})
