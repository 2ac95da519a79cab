import { expect, it } from 'vitest'
import { CEPH_LAYER } from '../../image/containers/ceph.ts'
import { memoryPerDisk } from '../../mgmt/src/host/memory/ceph-memory.rules.ts'
import { nameOfHost, poolOf } from '../../mgmt/src/storage/types/ceph/ceph.rules.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { BRAVO, CHARLIE } from '../system/three-hosts.ts'
import { CEPH_FAULTS, CephSite, ERASING_FAULT, LONG, removedMonitorFault, SLOWLY } from './ceph/site.ts'
import type { Container } from './lab/container.ts'
import { tolerate } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'
import { administratorAt, moveHost } from './quorum/site.ts'

const FULL = process.env.FULL === '1'
const POLL = { timeout: SLOWLY.deadlineMs, interval: SLOWLY.everyMs }
const options = { name: 'ceph-growth', tolerated: [...CEPH_FAULTS, ERASING_FAULT], layers: [CEPH_LAYER] }

/** The planned changes in `docs/ceph.md` and `docs/two-hosts.md`. The OSD 0 is on the first host. */
onContainers('two hosts with one disk each', options, hosts => {
  const site = new CephSite(hosts)
  const bravo = () => hosts.machineOf(BRAVO)
  const ceph = (command: string) => site.tell(hosts.first, command)
  const settings = () => site.ceph<object>(hosts.first, `osd pool get ${poolOf(site.poolId)} all`)
  const expectMemoryFor = async (disks: number) => {
    const hostKiB = Number((await hosts.first.sh("awk '/^MemTotal/ { print $2 }' /proc/meminfo")).output)
    const target = String(memoryPerDisk(hostKiB * 1024, disks))
    const running = () => site.ceph(hosts.first, 'tell osd.0 config get osd_memory_target')
    await expect.poll(running, POLL).toEqual({ osd_memory_target: target })
    expect((await hosts.first.sh('cat /var/lib/ceph/ceph.conf')).output).toContain(`osd memory target = ${target}\n`)
  }
  const hasDaemons = async (host: Container) => (await host.sh('ls /var/lib/ceph/pool')).code === 0

  it('get a pool with two copies, which is sized for its disks', LONG, async () => {
    await hosts.bootAndJoin(BRAVO)
    await site.createPool([bravo()], ['sdb'], 2)
    expect(await site.whole(1)).toMatchObject({ tolerates: 'disk' })
    expect(await settings()).toMatchObject({ pg_num: 64, pg_autoscale_mode: 'off' })
    await expectMemoryFor(1)
    await expect.poll(() => ceph('config get mgr mgr/balancer/upmap_max_deviation'), POLL).toBe('1')
    await site.fill(hosts.first, 'kept')
  })

  it('report hard disks among SSDs, and refuse more of a mix', LONG, async () => {
    const classify = async (type: string, osds: string) => {
      await ceph(`osd crush rm-device-class ${osds}`)
      await ceph(`osd crush set-device-class ${type} ${osds}`)
    }
    await classify('ssd', '0')
    await classify('hdd', '1')
    expect((await site.problem('MIXED_DISKS')).advice).toMatch(/^This concerns disk 1 [^,]*of bravo\./)
    const refused = site.act(hosts.first, 'add-disks', { disks: ['sdc'] })
    await expect(refused).rejects.toThrow('both hard disks and SSDs')
    await classify('ssd', '1')
    expect((await site.state()).problems.map(({ code }) => code)).not.toContain('MIXED_DISKS')
  })

  it('share the memory of a host among more disks, and get more placement groups', LONG, async () => {
    // As earlier versions have left their pools.
    await ceph(`osd pool set ${poolOf(site.poolId)} pg_autoscale_mode on`)
    // The previous test has declared the first disks to be SSDs.
    for (const host of [hosts.first, bravo()]) await site.addDisks(host, ['sdc'], { allowMixedDisks: true })
    await expectMemoryFor(2)
    await expect.poll(settings, POLL).toMatchObject({ pg_num: 128, pgp_num: 128, pg_autoscale_mode: 'off' })
    await site.whole(1)
    expect(await site.texts(bravo())).toBe('kept')
  })
  if (!FULL) return

  it('get three monitors with a witness, and then four copies', LONG, async () => {
    await hosts.bootAndJoin(CHARLIE, 'witness')
    await site.whole(3)
    await until(
      'they are accepted',
      () => site.act(hosts.first, 'increase-copies', { copies: 4 }).then(() => true),
      SLOWLY,
    )
    expect(await site.whole(3)).toMatchObject({ copies: 4, tolerates: 'host' })
  })

  it('follow a host to another address', LONG, async () => {
    await moveHost(bravo(), '10.0.2.30')
    await expect.poll(() => ceph('mon dump'), POLL).toContain('10.0.2.30:3300')
    await site.whole(3)
    expect(await site.texts(bravo())).toBe('kept')
  })

  it('remove a lost host without a loss of data; it returns without its part', LONG, async () => {
    const { id, name: confirmName } = await site.memberOf(bravo())
    await site.cutPower(bravo())
    const isMissed = async () =>
      (await site.state()).hosts.some(each => each.hostId === id && each.status === 'missing')
    await until('the pool misses it', isMissed, SLOWLY)
    await site.act(hosts.first, 'remove-lost-host', { host: nameOfHost(id), confirmName })
    await (await administratorAt(hosts.first)).removeHost(confirmName)
    await site.fill(hosts.first, 'later')

    tolerate(removedMonitorFault(nameOfHost(id)))
    await bravo().boot()
    await (await administratorAt(bravo())).untilStandalone()
    await expect.poll(() => hasDaemons(bravo()), POLL).toBe(false)
    expect(await site.texts(hosts.first)).toBe('later')
  })

  it('keep nothing of a pool that is removed', LONG, async () => {
    await taskDone(hosts.api, await hosts.api.change('DELETE', `/api/v1/pools/${site.poolId}`), SLOWLY.deadlineMs)
    for (const host of [hosts.first, hosts.machineOf(CHARLIE)])
      await expect.poll(() => hasDaemons(host), POLL).toBe(false)
    expect((await hosts.first.sh('ls /var/lib/lab-groups')).output).toBe('')
  })
})
