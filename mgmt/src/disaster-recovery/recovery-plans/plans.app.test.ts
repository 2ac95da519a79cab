import { expect, it } from 'vitest'
import { done, ended, lastRun, post, problemsOf, recoverySites, refusal, SOON } from '../../testing/recovery.ts'

const sites = recoverySites()
const { statesOf } = sites
const PLAN = '/recovery-plans/retail'

it('refuses a plan that has a VM twice, or tests in a production network', async () => {
  await sites.protect('retail', 'dns', 'shop')
  const create = (plan: object) => refusal(sites.dr, '/recovery-plans', { name: 'bad', ...plan })
  const groups = [{ standbyVmIds: ['dns'] }]
  expect(await create({ groups: [...groups, ...groups] })).toContain('only once')
  const networkMappings = [{ from: 'lan', networkId: 'dr-lan', testNetworkId: 'dr-lan' }]
  expect(await create({ groups, networkMappings })).toContain('is also used after a failover')
})

it('tests a plan beside production, and keeps a report with screenshots', async () => {
  const { hq, dr } = sites
  const groups = [{ standbyVmIds: ['dns'], delaySeconds: 1 }, { standbyVmIds: ['shop'] }]
  await dr.api.send('PATCH', PLAN, { groups })
  await post(dr, `${PLAN}/actions/test`, { minutes: 5 })
  await expect.poll(() => lastRun(dr, 'retail'), SOON).toMatchObject({ status: 'testing' })
  expect(await refusal(dr, `${PLAN}/actions/test`, {})).toContain('is running')
  await done(hq, '/replications/shop/actions/run')
  await post(dr, `${PLAN}/actions/end-test`)

  const passed = { status: 'succeeded', hasScreenshot: true, recoverySeconds: expect.any(Number) }
  expect(await lastRun(dr, 'retail')).toMatchObject({ status: 'succeeded', vms: [passed, passed] })
  expect((await dr.api.send('GET', `${PLAN}/screenshot?run=1&vm=shop`)).body).toContain('PNG')
  expect((await dr.api.get('/vms')).items).toEqual([])
  expect(statesOf('shop')).toEqual(['running', 'absent'])
})

it('shuts down in reverse order, starts in order, and locks the sources', async () => {
  const { hq, dr } = sites
  const { error, log } = await ended(dr, `${PLAN}/actions/fail-over`, { type: 'planned' })
  expect(error).toBeNull()
  expect(
    log.flatMap(({ message }) => /^\w+: (Shutting down|Starting|The guest agent)|^Waiting.*/.exec(message)?.[0] ?? []),
  ).toEqual([
    'shop: Shutting down',
    'dns: Shutting down',
    'dns: Starting',
    'dns: The guest agent',
    'Waiting for 1 s',
    'shop: Starting',
    'shop: The guest agent',
  ])
  expect((await dr.api.get('/vms/shop')).config.nics).toMatchObject([
    { networkId: await dr.api.idOf('/networks', 'dr-lan') },
  ])
  await expect.poll(() => statesOf('shop'), SOON).toEqual(['off superseded', 'running'])
  expect(await refusal(hq, '/vms/shop/actions/start')).toContain('has failed over to another site')
  expect(await problemsOf(hq)).toContain('shop has failed over to dr')
})

it('fails back onto the former disks, and protects the VMs with the same plan again', async () => {
  const { hq, dr } = sites
  const { id, config } = await hq.api.get('/vms/shop')
  await done(dr, `${PLAN}/actions/reverse`, {})
  await done(hq, `${PLAN}/actions/fail-over`, { type: 'planned' })
  expect(await hq.api.get('/vms/shop')).toMatchObject({ id, config: { disks: config.disks, nics: config.nics } })
  await done(hq, `${PLAN}/actions/reverse`, {})
  const vms = ['dns', 'shop'].map((name, at) => ({ name, group: at + 1, status: 'ready' }))
  expect((await dr.api.get('/recovery-plans')).items).toMatchObject([{ name: 'retail', state: { vms } }])
  expect((await hq.api.get('/replications/shop')).config.intervalSeconds).toBe(3600)
  expect([...(await problemsOf(hq)), ...(await problemsOf(dr))]).toEqual([])
})

it('migrates a VM to the other site', async () => {
  const { hq, dr, siteId } = sites
  const { id, config } = await sites.createVm('wiki')
  const path = '/vms/wiki/actions/migrate-to-site'
  expect(await refusal(hq, path, { siteId })).toContain('has no network "lan"')
  await done(hq, path, { siteId, networkMappings: [{ from: 'lan', to: 'dr-lan' }] })
  expect(statesOf('wiki')).toEqual(['absent', 'running'])
  expect(await dr.api.get('/vms/wiki')).toMatchObject({ id, config: { nics: [{ mac: config.nics[0]?.mac }] } })
})

it('reports the VMs that could not fail over, and refuses a planned failover before it locks them', async () => {
  const { hq, dr } = sites
  await sites.protect('office', 'large', 'twin')
  await hq.api.send('PUT', '/settings/memory', { limitPercent: null })
  await hq.api.send('PATCH', '/vms/large', { memoryMiB: 500 * 1024 })
  await done(hq, '/replications/large/actions/run')
  await dr.api.createVm({ name: 'twin' })
  const { error } = await ended(dr, '/recovery-plans/office/actions/fail-over', { type: 'planned', vms: ['large'] })
  expect(error?.message).toMatch(/needs 500 GiB/)
  expect(statesOf('large')).toEqual(['running', 'absent'])
  const vms = [/needs 500 GiB/, /already a virtual machine/].map(text => ({ problem: expect.stringMatching(text) }))
  await expect.poll(() => dr.api.get('/recovery-plans/office'), SOON).toMatchObject({ state: { vms } })
  expect(await problemsOf(dr)).toContain('Recovery plan office is not ready')
})
