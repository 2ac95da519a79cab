import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import { Site, SiteCode } from '../../sites/site.schema.ts'
import { SOON } from '../../testing/recovery.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'
import { untilConnected } from '../../testing/sites.ts'

/** Whole services with etcd. The plan runs on alpha, and its VM is on bravo. */

vi.setConfig({ testTimeout: 180_000, hookTimeout: 300_000 })
const PLAN = '/recovery-plans/shop'
let hq: SimulatedHost
let alpha: SimulatedHost
let bravo: SimulatedHost

async function done(host: SimulatedHost, path: string, body?: object) {
  expect(await host.run('POST', path, body)).toMatchObject({ status: 'succeeded', error: null })
  await Promise.all([alpha.caughtUp(), bravo.caughtUp()])
}
const becomes = (host: SimulatedHost, path: string, state: object) =>
  expect.poll(() => host.api('GET', path), SOON).toMatchObject({ body: { state } })
const grantOf = ({ deps }: SimulatedHost) => ({
  role: 'administrator',
  replicas: { poolIds: [deps.features.storage.service.localPoolId()], maxBytes: null },
})

beforeAll(async () => {
  hq = await simulatedHost('hq')
  alpha = await simulatedHost('alpha')
  bravo = await simulatedHost('bravo')
  await done(alpha, '/cluster/members', accessTo(bravo))
  const { code } = SiteCode.parse((await hq.api('POST', '/sites/actions/make-code', { accepts: grantOf(hq) })).body)
  const { id: siteId } = Site.parse(
    (await alpha.api('POST', '/sites', { address: hq.address, code, accepts: grantOf(bravo) })).body,
  )
  await untilConnected(siteId, hq, alpha, bravo)
  await done(hq, '/vms', { name: 'db', memoryMiB: 256, disks: [{ sizeGiB: 1 }], start: true })
  // The first host learns of the other's pool with a delay.
  const replicate = () => hq.api('POST', '/replications', { name: 'db', vmId: 'db', siteId })
  await vi.waitFor(async () => expect(await replicate()).toMatchObject({ status: 201 }), SOON)
  await done(hq, '/replications/db/actions/run')
  await alpha.api('POST', '/recovery-plans', { name: 'shop', groups: [{ standbyVmIds: ['db'] }] })
})
afterAll(async () => {
  for (const host of [hq, bravo, alpha]) await host.close()
})

it('one host of a cluster begins a test, and another ends it', async () => {
  await alpha.api('POST', `${PLAN}/actions/test`, { minutes: 5 })
  await becomes(bravo, PLAN, { lastRun: { status: 'testing' } })
  expect((await bravo.api('POST', `${PLAN}/actions/test`, {})).status).toBe(423)
  expect((await bravo.api('POST', `${PLAN}/actions/end-test`)).status).toBe(204)
  await becomes(alpha, PLAN, { lastRun: { status: 'succeeded' } })
  const screenshot = await alpha.send('GET', `/api/v1${PLAN}/screenshot?run=1&vm=db`, await alpha.token('operator'))
  expect(screenshot.body).toContain('PNG')
})

it('a VM fails over to another host than the one that runs the plan, and back', async () => {
  await done(alpha, `${PLAN}/actions/fail-over`, { type: 'planned' })
  await becomes(alpha, '/vms/db', { hostId: bravo.id, power: 'running' })
  await done(alpha, `${PLAN}/actions/reverse`, {})
  await done(hq, `${PLAN}/actions/fail-over`, { type: 'planned' })
  await becomes(hq, '/vms/db', { power: 'running' })
  await becomes(alpha, '/vms/db', { power: 'off', startLock: 'superseded' })
  await done(hq, `${PLAN}/actions/reverse`, {})
  await becomes(alpha, PLAN, { vms: [{ status: 'ready', hostId: bravo.id }] })
})
