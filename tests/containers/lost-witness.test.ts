import { expect, it } from 'vitest'
import { HOST_NAME } from '../system/context.ts'
import { BRAVO, CHARLIE } from '../system/three-hosts.ts'
import { onContainers } from './lab/suite.ts'
import { type Administrator, administratorAt, domainsOn, LONG, QUORUM_FAULTS, sharedPool } from './quorum/site.ts'

/** The last procedure of `docs/two-hosts.md`, with NFS in place of Ceph, so that it has a VM. */
onContainers('two hosts and a witness', { name: 'lost-witness', tolerated: QUORUM_FAULTS }, hosts => {
  const createPool = sharedPool(hosts)
  let alpha: Administrator

  it('have a VM in a shared pool', LONG, async () => {
    await hosts.bootAndJoin(BRAVO)
    await hosts.bootAndJoin(CHARLIE, 'witness')
    alpha = await administratorAt(hosts.first)
    await alpha.untilWhole(3)
    await createPool(2)
    await alpha.createVm('web', 'bravo')
  })

  it('one host continues alone, with the VM of the other', LONG, async () => {
    await alpha.api.change('PATCH', '/api/v1/cluster/high-availability', { enabled: true })
    await alpha.untilVm('web', { highAvailability: { protected: true, reason: null } })
    await Promise.all([BRAVO, CHARLIE].map(other => hosts.machineOf(other).off()))
    await alpha.forceQuorum()
    await alpha.recoverVms('bravo')
    for (const name of ['bravo', 'charlie']) await alpha.removeHost(name)
    await alpha.untilVm('web', { hostName: HOST_NAME, power: 'running' })
  })

  it('the other two boot after all, and leave their former quorum without starting the VM', LONG, async () => {
    const since = new Date().toISOString()
    const returned = await Promise.all([BRAVO, CHARLIE].map(other => hosts.boot(other)))
    for (const host of returned) await (await administratorAt(host)).untilStandalone()
    const bravo = await administratorAt(hosts.machineOf(BRAVO))
    await bravo.alert('web may be running in the former cluster')
    expect(await bravo.startsSince(since)).toEqual([])
    expect(await domainsOn(hosts.machineOf(BRAVO), 'state-running')).toEqual([])
    expect(await domainsOn(hosts.first, 'state-running')).toEqual(['web'])
  })
})
