import { expect, it } from 'vitest'
import type { ForceQuorumPreview } from '../../mgmt/src/cluster/quorum/quorum.schema.ts'
import type { FailoverState } from '../../mgmt/src/model/members/failover.schema.ts'
import { HOST_NAME } from '../system/context.ts'
import { BRAVO, CHARLIE } from '../system/three-hosts.ts'
import { lqxOn } from './lab/lqx.ts'
import { onContainers } from './lab/suite.ts'
import { type Administrator, administratorAt, domainsOn, LONG, POLL, QUORUM_FAULTS, sharedPool } from './quorum/site.ts'

const HIGH_AVAILABILITY = '/api/v1/cluster/high-availability'

/** "Force quorum" in `docs/quorum.md`, and `docs/vm-recovery.md`. */
onContainers('three hosts, of which two fail', { name: 'forced-quorum', tolerated: QUORUM_FAULTS }, hosts => {
  const createPool = sharedPool(hosts)
  let alpha: Administrator
  const diskOfWeb = async () =>
    (await hosts.first.sh(`virsh -q domblklist web | awk '$2 ~ "^/" { print $2 }' | xargs realpath`)).output

  it('have protected VMs in a shared pool', LONG, async () => {
    for (const other of [BRAVO, CHARLIE]) await hosts.bootAndJoin(other)
    alpha = await administratorAt(hosts.first)
    await alpha.untilWhole(3)
    await createPool(3)
    await alpha.createVm('web', 'charlie')
    await alpha.createVm('app', 'bravo', { memoryMiB: 512 })
    await alpha.createVm('spare', 'bravo', { start: false })
    await alpha.api.change('PATCH', HIGH_AVAILABILITY, { enabled: true })
    const leases = async () =>
      (await alpha.api.get<FailoverState>(HIGH_AVAILABILITY)).hosts.filter(({ vms }) => vms > 0)
    await expect.poll(leases, POLL).toHaveLength(2)
  })

  it('the VM of the first fails over, and gets a snapshot', LONG, async () => {
    await hosts.machineOf(CHARLIE).off()
    await alpha.untilVm('web', { hostName: expect.not.stringMatching('charlie'), power: 'running' })
    const { id, state } = await alpha.vm('web')
    if (state.hostName !== HOST_NAME)
      await alpha.run(`vms/${id}/actions/migrate`, { hostId: (await alpha.member(HOST_NAME)).id, live: true })
    await alpha.untilVm('web', { hostName: HOST_NAME })
    await alpha.run(`vms/${id}/snapshots`, { name: 'afterwards' })
  })

  it('after the second, the alert names the next step, and quorum is forced with a preview', LONG, async () => {
    const lqx = await lqxOn(hosts.first)
    await hosts.machineOf(BRAVO).off()
    await alpha.lost('bravo')
    const advice = async () => (await alpha.alert(`The cluster is read-only on ${HOST_NAME}`)).message
    await expect.poll(advice, POLL).toContain('boot or reconnect bravo or charlie')
    expect(await lqx('cluster preview-force-quorum')).toMatch(/bravo.*spare/s)
    const preview: ForceQuorumPreview = JSON.parse(await lqx('cluster preview-force-quorum --json'))
    expect(preview.problem).toBeNull()
    expect(preview.hosts.find(({ name }) => name === 'bravo')).toMatchObject({
      responds: false,
      vms: [{ name: 'app' }, { name: 'spare' }],
    })
    await lqx(`cluster force-quorum --yes --confirm-name '${(await alpha.cluster()).name}'`)
    await alpha.untilVm('web', { hostName: HOST_NAME, power: 'running' })
  })

  it('the VMs of the second are recovered', LONG, async () => {
    await alpha.recoverVms('bravo')
    await alpha.untilVm('app', { hostName: HOST_NAME, power: 'running' })
    await alpha.untilVm('spare', { hostName: HOST_NAME, power: 'off' })
  })

  it('both return together, start nothing, and discard their copies', LONG, async () => {
    await expect.poll(() => domainsOn(hosts.first, 'state-running'), POLL).toEqual(['app', 'web'])
    const [since, disk] = [new Date().toISOString(), await diskOfWeb()]
    expect(disk).toMatch(/^\//)
    const returned = await Promise.all([BRAVO, CHARLIE].map(other => hosts.boot(other)))
    for (const host of returned) await expect.poll(() => domainsOn(host, 'all'), POLL).toEqual([])
    await alpha.untilWhole(3)
    expect(await alpha.startsSince(since)).toEqual([])
    for (const name of ['app', 'web']) await alpha.untilVm(name, { hostName: HOST_NAME, power: 'running' })

    const { id } = await alpha.vm('web')
    expect(await alpha.list(`vms/${id}/snapshots`)).toHaveLength(1)
    for (const action of ['stop', 'start']) await alpha.run(`vms/${id}/actions/${action}`)
    expect(await diskOfWeb()).toBe(disk)
  })
})
