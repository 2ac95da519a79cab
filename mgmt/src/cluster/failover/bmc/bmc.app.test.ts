import { afterAll, beforeAll, expect, test } from 'vitest'
import type { FailoverState } from '../../../model/members/failover.schema.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../../testing/simulated-hosts.ts'
import type { BmcTest } from './bmc.schema.ts'

/** Whole services with etcd, and simulated BMCs. */

const SOON = { timeout: 60_000, interval: 200 }
const PASSWORD = 'never shown'
const IPMI = { protocol: 'ipmi', user: 'fence', password: PASSWORD }
let alpha: SimulatedHost
let bravo: SimulatedHost

const pathOf = ({ id }: SimulatedHost) => `/cluster/members/${id}/bmc`
const set = (host: SimulatedHost, settings: object) => alpha.api('PUT', pathOf(host), { ...IPMI, ...settings })
const tryOut = async (host: SimulatedHost, settings?: object) =>
  (await alpha.api('POST', `${pathOf(host)}/actions/test`, { settings })).body as BmcTest
const refusal = (status: number, text: string) => ({ status, body: { message: expect.stringContaining(text) } })

beforeAll(async () => {
  alpha = await simulatedHost('alpha')
  bravo = await simulatedHost('bravo')
  expect(await alpha.run('POST', '/cluster/members', accessTo(bravo))).toMatchObject({ error: null })
}, 300_000)
afterAll(async () => {
  await bravo.close()
  await alpha.close()
}, 60_000)

test('a BMC is tested from another host', { timeout: 150_000 }, async () => {
  const statuses = async (host: SimulatedHost) => (await host.cluster()).members.map(({ status }) => status)
  for (const host of [alpha, bravo]) await expect.poll(() => statuses(host), SOON).toEqual(['online', 'online'])
  const passed = { problem: null, power: 'on', verified: true }
  expect(await tryOut(alpha, { ...IPMI, address: 'alpha-bmc' })).toMatchObject({ ...passed, testedFrom: 'bravo' })
  expect(await tryOut(bravo, { ...IPMI, address: 'bravo-bmc' })).toMatchObject({ ...passed, testedFrom: 'alpha' })
})

test('settings that fail the test are not saved', async () => {
  expect(await set(bravo, { address: 'alpha-bmc' })).toMatchObject(refusal(422, 'controls another server'))
  expect(await set(bravo, { address: 'bravo-bmc', password: 'wrong' })).toMatchObject(refusal(422, 'rejected'))
  expect(await set(bravo, { address: 'bravo-bmc', protocol: 'redfish' })).toMatchObject(refusal(422, 'not trusted'))
  expect((await alpha.api('GET', '/cluster/bmcs')).body).toEqual({ items: [] })
})

test('a BMC without an identity has to be confirmed, and serves only one host', async () => {
  expect(await set(bravo, { address: 'bmc' })).toMatchObject(refusal(422, 'allowUnverified'))
  expect(await set(bravo, { address: 'bmc', allowUnverified: true })).toMatchObject({ body: { verified: false } })
  expect(await set(alpha, { address: 'BMC:623', allowUnverified: true })).toMatchObject(refusal(409, 'for bravo'))
})

test('the password is kept for the same BMC only, and never shown', async () => {
  const redfish = { ...IPMI, protocol: 'redfish', address: 'bravo-bmc' }
  const { untrustedFingerprint: fingerprint } = await tryOut(bravo, redfish)
  const saved = await set(bravo, { ...redfish, fingerprint })
  expect(saved).toMatchObject({ status: 200, body: { fingerprint, verified: true, powerOn: true } })
  const again = { ...redfish, fingerprint, password: undefined }
  expect(await set(bravo, { ...again, powerOn: false })).toMatchObject({ status: 200, body: { powerOn: false } })
  expect(await set(bravo, { ...again, address: 'bravo-2' })).toMatchObject(refusal(400, 'Enter the password'))
  const shown = [saved, await tryOut(bravo), await alpha.api('GET', '/cluster/bmcs'), await alpha.api('GET', '/audit')]
  expect(JSON.stringify(shown)).toContain('cluster.bmc.set')
  expect(JSON.stringify(shown)).not.toContain(PASSWORD)
})

test('the failover time of a host follows its BMC', { timeout: 150_000 }, async () => {
  const path = '/cluster/high-availability'
  const report = async () =>
    ((await alpha.api('GET', path)).body as FailoverState).hosts.find(({ id }) => id === bravo.id)
  await alpha.api('PATCH', path, { enabled: true })
  await expect.poll(report, SOON).toMatchObject({ fencing: 'bmc', failoverSeconds: 7 })
  expect(await alpha.api('DELETE', pathOf(bravo))).toMatchObject({ status: 204 })
  await expect.poll(report, SOON).toMatchObject({ fencing: 'watchdog', failoverSeconds: 20 })
})
