import { afterAll, beforeAll, expect, it } from 'vitest'
import type { RecoveryRun } from '../../mgmt/src/disaster-recovery/recovery-plans/plan.schema.ts'
import { taskDone } from '../lib/tasks.ts'
import type { VspherePeer } from '../lib/vsphere/peer.ts'
import { until } from '../lib/wait.ts'
import { StageContext, TASK_MS } from '../system/context.ts'
import { guestConsole } from '../system/guest-console.ts'
import { BRAVO, soon } from '../system/three-hosts.ts'
import { bootSecondSite, pairSites } from './lab/sites.ts'
import { onContainers } from './lab/suite.ts'
import { addGuest, createWave, expectCutOver, startMappedSource } from './lab/waves.ts'

const PLAN = 'recovery-plans/shop'

const done = async ({ api }: StageContext, path: string, body?: object) =>
  await taskDone(api, await api.post(`/api/v1/${path}`, body), 2 * TASK_MS)

/** Returns the note that the guest finds on its disk, and replaces it. */
async function swapNote(site: StageContext, id: string, note: string): Promise<string | undefined> {
  using serial = await guestConsole(site, { id, name: 'shop' })
  const [, found] = await serial.command('read', /note=(.*)\r/)
  await serial.command(`write ${note}`, /stored/)
  return found
}

/** The main path of waves, sites, replication and recovery plans, with one guest. Other files add pages and faults. */
onContainers('a VM from VMware, at two sites', { name: 'wave-and-sites' }, hosts => {
  const [hq, dr] = [new StageContext(), new StageContext()]
  let peer: VspherePeer
  let id: string
  const running = () => Promise.all([hq, dr].map(site => site.virsh('list --name')))

  beforeAll(async () => {
    Object.assign(hq, { machine: hosts.first, api: hosts.api })
    ;[dr.api, peer] = await Promise.all([bootSecondSite(hosts), startMappedSource(hq)])
    dr.machine = hosts.machineOf(BRAVO)
  })
  afterAll(() => peer?.close())

  it('is copied while it runs, and cut over in a wave', async () => {
    const source = await addGuest(peer, 'shop', 61)
    const wave = await createWave(hq, source, { method: 'warm' })
    await wave.done('copy')
    source.disks[1]?.write(0, Buffer.from('after the first copy'))
    await wave.ask('cut-over', { start: false })
    expect(await wave.until('it is cut over')).toMatchObject({ status: 'cut-over', problem: null })
    await expectCutOver(hq, peer, source)
    id = (await hq.vm('shop')).id
    await hq.act(id, 'start')
    expect(await swapNote(hq, id, 'replicated')).toContain('10.0.2.61')
  })

  it('is replicated to the other site, where a plan tests it', async () => {
    const siteId = await pairSites(hq.api, dr.api)
    await hq.api.post('/api/v1/replications', { name: 'shop', vmId: id, siteId, intervalSeconds: 3600 })
    await done(hq, 'replications/shop/actions/run')
    const networkMappings = [{ from: 'uplink', networkId: 'uplink' }]
    await dr.api.post('/api/v1/recovery-plans', { name: 'shop', groups: [{ standbyVmIds: ['shop'] }], networkMappings })
    await dr.api.post(`/api/v1/${PLAN}/actions/test`, { bootSeconds: 1, minutes: 30 })
    const lastRun = async () => (await hosts.list<RecoveryRun>(`${PLAN}/runs`, dr.api))[0]
    const testId = await until('its test runs', async () => (await lastRun())?.vms[0]?.vmId, soon)
    expect(await swapNote(dr, testId, 'only in the test')).toBe('replicated')
    await dr.api.post(`/api/v1/${PLAN}/actions/end-test`)
    await until('the test has ended', async () => (await lastRun())?.status === 'succeeded', soon)
    expect(await running()).toEqual(['shop', ''])
  })

  it('fails over and back, with its last write each time', async () => {
    await swapNote(hq, id, 'the last at home')
    await done(dr, `${PLAN}/actions/fail-over`, { type: 'planned' })
    expect(await swapNote(dr, (await dr.vm('shop')).id, 'the last abroad')).toBe('the last at home')
    expect(await running()).toEqual(['', 'shop'])
    // The guest has no agent, so a user vouches for it.
    await done(dr, `${PLAN}/actions/reverse`, { confirmed: true })
    await done(hq, `${PLAN}/actions/fail-over`, { type: 'planned' })
    expect(await swapNote(hq, id, 'home again')).toBe('the last abroad')
    expect(await running()).toEqual(['shop', ''])
  })
})
