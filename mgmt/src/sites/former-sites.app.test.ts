import { expect, it } from 'vitest'
import { done, ended, post, recoverySites, refusal, SOON } from '../testing/recovery.ts'
import { pairSites, type TestSite, untilConnected } from '../testing/sites.ts'

const sites = recoverySites()
const PLAN = '/recovery-plans/retail'
const accepts = { replicas: { poolIds: ['local'] } }

const named = (refs: { kind: string; name: string }[]) => refs.map(({ kind, name }) => `${kind}/${name}`)
const formerAt = async ({ api }: TestSite) => (await api.get('/former-sites')).items

async function removeAtBoth(): Promise<void> {
  expect((await sites.hq.api.send('DELETE', '/sites/dr')).statusCode).toBe(204)
  expect((await sites.dr.api.send('DELETE', '/sites/hq')).statusCode).toBe(204)
}

it('lists what depends on a site, and says what to do once it is removed', async () => {
  const { hq, dr, siteId } = sites
  await sites.protect('retail', 'shop')
  expect(named((await hq.api.get('/sites/dr/dependents')).items)).toEqual(['replications/shop'])
  const dependents = (await dr.api.get('/sites/hq/dependents')).items
  expect(named(dependents)).toEqual(['standby-vms/shop', 'recovery-plans/retail'])
  await removeAtBoth()
  expect(await formerAt(dr)).toMatchObject([{ id: siteId, name: 'hq', dependents, successorId: null }])
  const advice = expect.stringContaining('continue as the former site')
  await expect
    .poll(() => dr.api.get('/standby-vms/shop'))
    .toMatchObject({ state: { status: 'abandoned', problem: advice } })
  expect((await dr.api.get('/standby-vms/shop')).state.expiresAt).toBeUndefined()
  expect((await ended(hq, '/replications/shop/actions/run')).error?.message).toEqual(advice)
})

it('refuses to continue an unknown site', async () => {
  const makeCode = (formerSite: string) => refusal(sites.hq, '/sites/actions/make-code', { formerSite })
  expect(await makeCode('north')).toContain('Choose one of: dr.')
})

it('goes on after a pairing that continues the former site, even if the other one connects now', async () => {
  const { hq, dr, siteId } = sites
  const { code } = await post(dr, '/sites/actions/make-code', { accepts, formerSite: 'HQ' })
  const site = await post(hq, '/sites', { address: `127.0.0.1:${dr.port}`, code, accepts, formerSite: siteId })
  expect(site).toMatchObject({ id: siteId, name: 'dr' })
  await untilConnected(siteId, hq, dr)
  await done(hq, '/replications/shop/actions/run')
  expect((await hq.api.get('/replications/shop')).state.lastCycle.reason).toBeNull()
  expect([await formerAt(hq), await formerAt(dr)]).toEqual([[], []])
  await done(dr, `${PLAN}/actions/fail-over`, { type: 'planned' })
})

it('gives a new site nothing of the former one until an administrator of each has confirmed it', async () => {
  const { hq, dr, siteId } = sites
  await sites.protect('office', 'files')
  await removeAtBoth()
  const newId = await pairSites(hq, dr)
  for (const site of [hq, dr]) expect(await formerAt(site)).toMatchObject([{ id: siteId, successorId: newId }])
  const path = `/sites/${newId}/actions/continue`
  expect((await hq.api.send('POST', `/sites/dr/api${path}`, { formerSite: 'hq' })).statusCode).toBe(403)

  await sites.createVm('since')
  await post(hq, '/replications', { name: 'since', vmId: 'since', siteId: newId, enabled: false })
  expect(await refusal(hq, path, { formerSite: 'dr' })).toContain('is already used by "since"')
  await hq.api.send('DELETE', '/replications/since')
  expect(await post(hq, path, { formerSite: 'dr' })).toMatchObject({ id: siteId, name: 'dr' })
  await untilConnected(siteId, hq)
  const cycle = async () => (await ended(hq, '/replications/files/actions/run')).error?.message
  await expect.poll(cycle, SOON).toContain('deleted at the target')

  await post(dr, path, { formerSite: 'hq' })
  await hq.restart()
  await untilConnected(siteId, hq, dr)
  await expect.poll(cycle, SOON).toBeUndefined()
  await done(dr, `${PLAN}/actions/reverse`, {})
  expect((await hq.api.get(PLAN)).state.vms).toMatchObject([{ name: 'shop', status: 'ready' }])
})
