import { expect, it } from 'vitest'
import { CEPH_DISKS } from '../../../image/containers/ceph.ts'
import { nameOfHost } from '../../../mgmt/src/storage/types/ceph/ceph.rules.ts'
import { until } from '../../lib/wait.ts'
import { BRAVO } from '../../system/three-hosts.ts'
import { tolerate } from '../lab/health.ts'
import { type CephSite, LONG, removedMonitorFault, SLOWLY } from './site.ts'

/** The first host fails, and then bravo is lost with the only current copies. Each test ends with its return. */
export function secondFailureStage(site: CephSite): void {
  const { hosts } = site
  const bravo = () => hosts.machineOf(BRAVO)

  const outdateFirstHost = async () => {
    await site.fill(hosts.first, 'old')
    await site.cutPower(hosts.first)
    await site.fill(bravo(), 'new')
    await site.problem('OSD_FLAGS', bravo())
  }
  const removeBravo = async (code: string) => {
    const isAdvised = async () => (await site.problem(code)).advice.startsWith('Bring bravo back online')
    await until('the pool asks for bravo', isAdvised, SLOWLY)
    const { id, name: confirmName } = await site.memberOf(bravo())
    const state = await site.state()
    expect(state.hosts).toContainEqual(expect.objectContaining({ hostId: id, status: 'missing' }))
    expect(state.onlyMissingPercent).toBeGreaterThan(50)
    expect(state.completePercent).toBeLessThan(100)

    const removal = { host: nameOfHost(id), confirmName }
    await expect(site.act(hosts.first, 'remove-lost-host', removal)).rejects.toThrow('or accept the loss')
    expect(await site.ceph(hosts.first, 'osd ls')).toHaveLength(4)
    await site.act(hosts.first, 'remove-lost-host', { ...removal, acceptLoss: true })
    expect(await site.texts(hosts.first)).toBe('old')
    await site.untilStatus(hosts.first, 'online')

    tolerate(removedMonitorFault(nameOfHost(id)))
    await bravo().boot()
    await until('bravo leaves the pool', async () => (await bravo().sh('ls /var/lib/ceph/pool')).code !== 0, SLOWLY)
    await site.untilStatus(bravo(), 'online')
    expect(await site.texts(bravo())).toBe('old')
  }

  it('ask before they discard what the first host has not copied yet', LONG, async () => {
    await outdateFirstHost()
    await site.tell(bravo(), 'osd set norecover')
    await hosts.first.boot()
    const havePeered = async () => {
      const dump = await site.ceph<{ pg_stats: { state: string; up: number[] }[] }>(bravo(), 'pg dump pgs_brief')
      return dump.pg_stats.every(({ state, up }) => state.startsWith('active') && up.length === 4)
    }
    await until('all disks have peered', havePeered, SLOWLY)
    await site.cutPower(bravo())
    await site.tell(hosts.first, 'osd unset norecover')
    await removeBravo('OBJECT_UNFOUND')
  })

  it('take the disks of the returned host again', LONG, async () => {
    await site.addDisks(bravo(), CEPH_DISKS)
    await site.whole(3)
  })

  it('continue with the old data when the hosts have failed one after the other', LONG, async () => {
    await outdateFirstHost()
    await site.cutPower(bravo())
    await hosts.first.boot()
    await removeBravo('PG_AVAILABILITY')
  })
}
