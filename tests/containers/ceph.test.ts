import { expect, it } from 'vitest'
import { CEPH_DISKS, CEPH_LAYER } from '../../image/containers/ceph.ts'
import { nameOfHost } from '../../mgmt/src/storage/types/ceph/ceph.rules.ts'
import { until } from '../lib/wait.ts'
import { restartAllHosts } from '../system/stages/rolling-restart.ts'
import { BRAVO, CHARLIE, DELTA, ECHO } from '../system/three-hosts.ts'
import { loseEachOther, losePower, type Side } from './ceph/failures.ts'
import { CEPH_FAULTS, CephSite, ERASING_FAULT, LONG, SLOWLY } from './ceph/site.ts'
import { twoHostsStage } from './ceph/two-hosts.ts'
import type { Container } from './lab/container.ts'
import { killed, tolerate } from './lab/health.ts'
import { onContainers } from './lab/suite.ts'
import { administratorAt } from './quorum/site.ts'

const FULL = process.env.FULL === '1'

onContainers('two hosts and a witness', { name: 'ceph', tolerated: CEPH_FAULTS, layers: [CEPH_LAYER] }, hosts => {
  const site = new CephSite(hosts)
  twoHostsStage(site, { allFailures: FULL })
  if (!FULL) return

  const east = (): Side => [hosts.first, hosts.machineOf(DELTA)]
  const west = (): Side => [hosts.machineOf(BRAVO), hosts.machineOf(ECHO)]
  const removeFromCluster = async (host: Container) => {
    const { id, name } = await site.memberOf(host)
    await until(`${name} is missed`, async () => (await site.memberOf(host)).status !== 'online', SLOWLY)
    await site.run(hosts.first, `/cluster/members/${id}/actions/declare-gone`, { confirmName: name })
  }

  it('take a new witness', LONG, async () => {
    await hosts.logIn()
    await removeFromCluster(hosts.machineOf(CHARLIE))
    expect(await site.whole(1)).toMatchObject({ tolerates: 'disk' })
    hosts.replace(CHARLIE)
    await hosts.bootAndJoin(CHARLIE, 'witness')
    expect(await site.whole(3)).toMatchObject({ tolerates: 'host' })
  })

  it('continue without a host and the witness, once the administrator has decided that', LONG, async () => {
    // Without quorum, etcd does not stop in time.
    tolerate(killed('limiquantix-etcd'))
    const bravo = hosts.machineOf(BRAVO)
    const { id, name: confirmName } = await site.memberOf(bravo)
    await site.write(bravo)
    await site.cutPower(bravo, hosts.machineOf(CHARLIE))
    await until('the cluster has no quorum', async () => (await hosts.cluster()).readOnlyReason, SLOWLY)
    await site.run(hosts.first, '/cluster/actions/continue-alone', { confirmName: (await hosts.cluster()).name })
    await until('Ceph has none', async () => (await site.state()).monitors.responding === 0, SLOWLY)
    await site.act(hosts.first, 'remove-lost-host', { host: nameOfHost(id), confirmName, acceptLoss: true })
    await site.write(hosts.first)
    await site.expectNothingLost(hosts.first)
  })

  it('replace both', LONG, async () => {
    for (const other of [BRAVO, CHARLIE]) {
      await removeFromCluster(hosts.machineOf(other))
      hosts.replace(other)
    }
    await hosts.bootAndJoin(BRAVO)
    await hosts.bootAndJoin(CHARLIE, 'witness')
    await site.addDisks(hosts.machineOf(BRAVO), CEPH_DISKS)
    expect(await site.whole(3)).toMatchObject({ tolerates: 'host' })
    await site.expectNothingLost(hosts.machineOf(BRAVO))
  })

  it('restart one after another', LONG, async () => {
    await restartAllHosts(hosts)
    await site.whole(3)
  })

  it('replace a working host', LONG, async () => {
    tolerate(ERASING_FAULT)
    const bravo = hosts.machineOf(BRAVO)
    const { id } = await site.memberOf(bravo)
    await hosts.bootAndJoin(DELTA)
    await site.addDisks(hosts.machineOf(DELTA), CEPH_DISKS)
    await site.run(hosts.first, `/hosts/${id}/pools/${site.poolId}/actions/remove-all-disks`, undefined)
    expect((await bravo.sh('ls -A /var/lib/lab-groups')).output).toBe('')
    expect(await hosts.api.call('DELETE', `/api/v1/cluster/members/${id}`)).toMatchObject({ status: 202 })
    await (await administratorAt(bravo)).untilStandalone()
    await until('the cluster has lost it', async () => !('bravo' in (await hosts.statuses())), SLOWLY)
    await bravo.off()
    expect(await site.whole(3)).toMatchObject({ tolerates: 'host', disks: [{}, {}, {}, {}] })
    await site.expectNothingLost(hosts.machineOf(DELTA))
  })

  it('grow to two zones, with two copies and two monitors in each', LONG, async () => {
    hosts.replace(BRAVO)
    for (const other of [BRAVO, ECHO]) await hosts.bootAndJoin(other)
    for (const [zone, side] of Object.entries({ east: east(), west: west() }))
      for (const host of side)
        await hosts.api.call('PATCH', `/api/v1/cluster/members/${(await site.memberOf(host)).id}`, { body: { zone } })
    for (const host of west()) await site.addDisks(host, CEPH_DISKS)
    expect(await site.whole(5)).toMatchObject({ tolerates: 'zone' })
  })

  it('continue in one zone when the zones lose each other', LONG, async () => {
    await loseEachOther(site, east(), west())
    await site.whole(5)
  })

  it('keep writing when a zone loses power', LONG, async () => {
    await losePower(site, west(), hosts.first)
  })
})
