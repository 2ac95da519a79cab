import { writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import { CEPH_DISKS } from '../../../image/containers/ceph.ts'
import { RESULT, type TwoHosts } from '../../bench/two-hosts.ts'
import { until } from '../../lib/wait.ts'
import { BRAVO, CHARLIE } from '../../system/three-hosts.ts'
import { loseEachOther, losePower } from './failures.ts'
import { type CephSite, LONG, SLOWLY } from './site.ts'

/** The first host and bravo, with charlie as their witness. With all failures, it leaves the figures for the bench. */
export function twoHostsStage(site: CephSite, { allFailures }: { allFailures: boolean }): void {
  const { hosts } = site
  const [bravo, witness] = [() => hosts.machineOf(BRAVO), () => hosts.machineOf(CHARLIE)]
  const stalls = { power: Number.NaN, split: Number.NaN, witness: Number.NaN }

  it('get a pool with a monitor on the witness', LONG, async () => {
    await hosts.bootAndJoin(BRAVO)
    await hosts.bootAndJoin(CHARLIE, 'witness')
    await site.createPool([bravo()], CEPH_DISKS)
    expect(await site.whole(3)).toMatchObject({ copies: 4, tolerates: 'host' })
    expect((await witness().sh('ps -eo comm | grep ^ceph-')).output).toBe('ceph-mon\n')
  })

  it('keep writing when the first host loses power', LONG, async () => {
    stalls.power = await losePower(site, [hosts.first], bravo())
  })
  if (!allFailures) return

  it('do not serve the outdated copies of a host that returns alone', LONG, async () => {
    await site.cutPower(bravo())
    await hosts.first.boot()
    await until('it has quorum with the witness', async () => (await site.state()).monitors.responding === 2, SLOWLY)
    await site.untilStatus(hosts.first, 'offline')
    expect((await hosts.first.sh(`timeout 10 ${site.client} verify /lab/shared/writer-*`)).code).toBe(124)
    await bravo().boot()
    await site.whole(3)
    await site.expectNothingLost(hosts.first)
  })

  it('continue on one host when they lose each other', LONG, async () => {
    stalls.split = await loseEachOther(site, [hosts.first], [bravo()])
    await site.whole(3)
  })

  it('keep writing without the witness', LONG, async () => {
    stalls.witness = await losePower(site, [witness()], hosts.first)
    const writes = JSON.parse((await hosts.first.sh(`${site.client} latency 300 2>/dev/null`, LONG.timeout)).output)
    writeFileSync(RESULT, JSON.stringify({ writes, stalls } satisfies TwoHosts))
  })
}
