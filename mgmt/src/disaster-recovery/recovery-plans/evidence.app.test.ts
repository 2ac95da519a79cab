import { expect, it } from 'vitest'
import { atStep, done, ended, post, problemsOf, recoverySites, refusal, SOON } from '../../testing/recovery.ts'
import { REASONS } from '../replication/source/cycle.rules.ts'

const sites = recoverySites()
const { statesOf } = sites
/** A simulated guest with this in its name has no agent. */
const NO_AGENT = 'no-agent'

const migrate = (name: string) =>
  ended(sites.hq, `/vms/${name}/actions/migrate-to-site`, {
    siteId: sites.siteId,
    networkMappings: [{ from: 'lan', to: 'dr-lan' }],
  })

it('compares the whole disks while the guest still runs, before a planned failover, and ends a test for that', async () => {
  const { hq, dr } = sites
  await sites.protect('plain', NO_AGENT)
  await post(dr, `/standby-vms/${NO_AGENT}/actions/test`, {})
  await expect.poll(async () => (await dr.api.get('/vms')).items, SOON).toMatchObject([{ state: { power: 'running' } }])
  let before: unknown
  atStep(dr, 'before', 'shut-down', async () => {
    before = [statesOf(NO_AGENT)[0], (await hq.api.get(`/replications/${NO_AGENT}`)).state.lastComparison.reason]
  })
  await done(dr, '/recovery-plans/plain/actions/fail-over', { type: 'planned' })
  expect(before).toEqual(['running', REASONS.handOver])
})

it('overwrites the former disks of a VM without a guest agent only when a user has confirmed it', async () => {
  const path = '/recovery-plans/plain/actions/reverse'
  const unchecked = { discardChanges: true }
  expect((await ended(sites.dr, path, {})).error?.message).toContain('No guest agent responds')
  expect((await ended(sites.dr, path, unchecked)).error?.message).toContain('No guest agent responds')
  await done(sites.dr, `/vms/${NO_AGENT}/actions/stop`)
  expect((await ended(sites.dr, path, unchecked)).error?.message).toContain('It is not running here')
  await done(sites.dr, `/vms/${NO_AGENT}/actions/start`)
  expect(statesOf(NO_AGENT)).toEqual(['off superseded', 'running'])
  await done(sites.dr, path, { confirmed: true })
  expect(statesOf(NO_AGENT)).toEqual(['absent', 'running'])
})

it.each([
  [`blank-${NO_AGENT}`, 'running'],
  ['stopped', 'off'],
])('keeps the source of the migrated VM %s, for which no guest agent speaks', async (name, power) => {
  await sites.createVm(name)
  if (power === 'off') await done(sites.hq, `/vms/${name}/actions/stop`)
  const { error, log } = await migrate(name)
  expect([error, log.at(-1)?.message]).toEqual([null, expect.stringContaining('the source VM is kept')])
  await expect.poll(() => statesOf(name), SOON).toEqual(['off superseded', power])
  expect(await problemsOf(sites.hq)).toContain(`${name} has failed over to dr`)
})

it('does not migrate a VM that is off and could not start at the target', async () => {
  await sites.hq.api.createVm({ name: 'large', memoryMiB: 500 * 1024, disks: [{ sizeGiB: 1 }], nics: [] })
  expect((await migrate('large')).error?.message).toMatch(/needs 500 GiB/)
  expect(statesOf('large')).toEqual(['off', 'absent'])
})

it('fails over and back between sites that give each other no role, unless a failback is not allowed', async () => {
  const { hq, dr, siteId } = sites
  const grant = async ({ api }: typeof hq, more = {}) => {
    const accepts = { role: null, replicas: { poolIds: ['local'], ...more } }
    return (await api.send('PATCH', `/sites/${siteId}`, { accepts })).json().config.accepts.replicas.failback
  }
  // It is as the pairing has left it.
  expect([await grant(hq), await grant(dr)]).toEqual([true, true])
  const action = (verb: string) => `/recovery-plans/both-ways/actions/${verb}`
  await sites.protect('both-ways', 'shop')
  expect((await hq.api.send('DELETE', '/sites/dr/api/standby-vms/shop')).statusCode).toBe(403)
  await done(dr, action('fail-over'), { type: 'planned' })
  await grant(hq, { failback: false })
  expect((await ended(dr, action('reverse'), {})).error?.message).toContain('does not allow this one a failback')
  await grant(hq, { failback: true })
  await done(dr, action('reverse'), {})
  await done(hq, action('fail-over'), { type: 'planned' })
  await done(hq, action('reverse'), {})
  expect(statesOf('shop')).toEqual(['running', 'absent'])
  await sites.createVm('guest')
  expect(await refusal(hq, '/vms/guest/actions/migrate-to-site', { siteId })).toContain('Administrator')
})
