import { setTimeout as delay } from 'node:timers/promises'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { ApiError } from '../../../core/api/errors.ts'
import { newId } from '../../../core/lib/id.ts'
import {
  atStep,
  done,
  ended,
  lastRun,
  post,
  problemsOf,
  recoverySites,
  refusal,
  SOON,
} from '../../../testing/recovery.ts'
import { isLive, linkOf } from '../../../testing/sequences/actions.ts'
import { pairSites, testSite, untilStatus } from '../../../testing/sites.ts'
import { HOLDER } from '../operations.ts'
import { claimOf } from './holder.rules.ts'

vi.setConfig({ testTimeout: 180_000 })
const sites = recoverySites()
const { statesOf, protect } = sites
const DISCARD = { discardChanges: true }

const action = (plan: string, verb: string) => `/recovery-plans/${plan}/actions/${verb}`
const failOver = (plan: string, type = 'unplanned') => done(sites.dr, action(plan, 'fail-over'), { type })
const liveAt = (name: string) => (['hq', 'dr'] as const).filter(site => isLive(sites[site], name))
const statusIn = async (plan: string) => (await sites.dr.api.get(`/recovery-plans/${plan}`)).state.vms[0].status
const cut = async () => {
  sites.hq.cut()
  await untilStatus('unreachable', sites.siteId, sites.hq, sites.dr)
}

describe('one site runs a VM', () => {
  it('when its replica has outlived the replication, and its adapter cannot be connected again', async () => {
    const { hq } = sites
    await protect('orphan', 'orphan')
    await hq.api.send('DELETE', '/replications/orphan')
    await failOver('orphan')
    expect(liveAt('orphan')).toEqual(['dr'])
    const [{ id }] = (await hq.api.get('/vms/orphan')).config.nics
    expect((await hq.api.send('PATCH', `/vms/orphan/nics/${id}`, { connected: true })).body).toContain(
      'stay disconnected',
    )
    expect(await refusal(hq, '/vms/orphan/nics', { networkId: 'lan' })).toContain('stay disconnected')
  })

  it('when starts are allowed, after which the plan does not start the stale VM, and the new holder can reverse', async () => {
    const { hq, dr } = sites
    await post(hq, '/vms/orphan/actions/allow-starts')
    expect(liveAt('orphan')).toEqual(['hq'])
    await done(dr, '/vms/orphan/actions/stop')
    expect(await refusal(dr, action('orphan', 'fail-over'), { type: 'planned' })).toContain('holds it again')
    await done(hq, '/vms/orphan/actions/reverse-replication', DISCARD)
    expect(await statusIn('orphan')).toBe('ready')
  })

  it('when both have taken it while they were apart, until an administrator chooses', async () => {
    const { hq, dr } = sites
    await protect('both', 'both')
    atStep(dr, 'after', 'sync', cut, 2)
    await failOver('both', 'planned')
    await post(hq, '/vms/both/actions/allow-starts')
    await done(hq, '/vms/both/actions/start')
    await sites.reconnect()
    await expect.poll(() => liveAt('both'), SOON).toEqual(['hq'])
    await expect.poll(() => problemsOf(hq), SOON).toContain('Both this site and dr have taken both over')
    await expect.poll(() => problemsOf(dr), SOON).toContain('Both this site and hq have taken both over')
    await post(dr, '/vms/both/actions/allow-starts')
    expect(liveAt('both')).toEqual(['dr'])
    expect([...(await problemsOf(hq)), ...(await problemsOf(dr))].join()).not.toContain('Both')
  })

  it('and a site without a role cannot take it back while it runs', async () => {
    const { hq, dr, siteId } = sites
    const { accepts } = (await dr.api.get(`/sites/${siteId}`)).config
    await dr.api.send('PATCH', `/sites/${siteId}`, { accepts: { ...accepts, role: null } })
    onTestFinished(async () => void (await dr.api.send('PATCH', `/sites/${siteId}`, { accepts })))
    // A site that is slow to say so is not silent.
    vi.spyOn(dr.deps.features.vms.recoverable, 'isOffNow').mockImplementationOnce(() => delay(7_000, false))
    expect(await refusal(hq, '/vms/both/actions/allow-starts')).toContain('still running at dr')
    await cut()
    await post(hq, '/vms/both/actions/allow-starts')
    await sites.reconnect()
    await expect.poll(() => liveAt('both'), SOON).toEqual(['dr'])
    await expect.poll(() => problemsOf(hq), SOON).toContain('Both this site and dr have taken both over')
    await done(dr, '/vms/both/actions/stop')
    await post(hq, '/vms/both/actions/allow-starts')
    expect(
      (await ended(hq, '/vms/both/actions/reverse-replication', { ...DISCARD, confirmed: true })).error?.message,
    ).toContain('Administrator')
    await post(dr, '/vms/both/actions/allow-starts')
    await done(dr, '/vms/both/actions/start')
  })

  it('and a site without a copy has no say', async () => {
    const third = await testSite('third')
    onTestFinished(third.close)
    const siteId = await pairSites(sites.dr, third)
    const { id: identity } = await sites.dr.api.get('/vms/both')
    const claims = [{ identity, claim: { ...claimOf(99, newId()), holder: 'sender' as const } }]
    const response = await third.deps.features.sites.service.call(siteId, HOLDER.exchange, { claims })
    expect(response.claims).toEqual([null])
    expect(statesOf('both')[1]).toBe('running')
    await sites.dr.api.send('DELETE', `/sites/${siteId}`)
  })
})

describe('undoing a failover', () => {
  it('keeps the VM unless its changes may be discarded, and then makes the plan ready again', async () => {
    const { hq, dr } = sites
    await protect('oops', 'oops')
    await failOver('oops')
    expect(await dr.api.get('/vms/oops/site-failover')).toMatchObject({ status: 'failed-over' })
    await done(dr, action('oops', 'undo-failover'), {})
    expect([statesOf('oops'), liveAt('oops')]).toEqual([['running', 'off superseded'], ['hq']])
    await done(dr, action('oops', 'undo-failover'), DISCARD)
    expect([statesOf('oops'), await statusIn('oops')]).toEqual([['running', 'absent'], 'ready'])
    expect((await hq.api.get('/replications/oops')).config.intervalSeconds).toBe(3600)
  })

  it.for([
    ['after', 'settle-claim'],
    ['before', 'review'],
    ['after', 'give-back'],
    ['before', 'resume-replication'],
    ['after', 'attach'],
  ] as const)('is completed by repeating it, when the link is cut %s the step %s', async ([when, step]) => {
    const { hq, dr } = sites
    await failOver('oops', 'planned')
    const loseResponse = () => {
      hq.cut()
      throw new ApiError('unavailable', 'The response is lost.')
    }
    if (step === 'attach') atStep(hq, when, step, loseResponse)
    else atStep(dr, when, step, cut)
    expect((await ended(dr, action('oops', 'undo-failover'), DISCARD)).status).toBe('failed')
    await sites.reconnect()
    await done(dr, action('oops', 'undo-failover'), DISCARD)
    expect(await statusIn('oops')).toBe('ready')
    expect([statesOf('oops'), liveAt('oops')]).toEqual([['running', 'absent'], ['hq']])
  })

  it('happens by itself when the VM of a planned failover does not start', async () => {
    const { dr } = sites
    atStep(dr, 'before', 'start', () => Promise.reject(new Error('QEMU has failed')))
    await ended(dr, action('oops', 'fail-over'), { type: 'planned' })
    expect((await lastRun(dr, 'oops')).vms[0]?.message).toContain('The failover was undone. It is running at hq.')
    expect([statesOf('oops'), await statusIn('oops')]).toEqual([['running', 'absent'], 'ready'])
  })

  it('gives the new standby the settings of the former one, without mappings to what is gone', async () => {
    const { dr } = sites
    await post(dr, '/projects', { name: 'gone' })
    const addresses = { sourceSubnet: '10.1.0.0/24', targetSubnet: '10.2.0.0/24' }
    const projectMappings = ['default', 'gone'].map(name => ({ from: `${name}-there`, projectId: name }))
    const response = await dr.api.send('PATCH', '/standby-vms/oops', {
      networkMappings: [{ from: 'lan', networkId: 'dr-lan', addresses }],
      projectMappings,
      securityGroupMappings: [{ from: 'admins', securityGroupId: null }],
      recoveryPoints: { hours: 72 },
      keepAbandonedDays: null,
      maxLagSeconds: 7200,
    })
    expect(response.statusCode, response.body).toBe(200)
    const { replication: _, ...config } = response.json().config
    await failOver('oops')
    expect((await dr.api.send('DELETE', '/projects/gone')).statusCode).toBe(204)
    await done(dr, action('oops', 'undo-failover'), DISCARD)
    expect((await dr.api.get('/standby-vms/oops')).config).toMatchObject({
      ...config,
      projectMappings: config.projectMappings.slice(0, 1),
    })
  })

  it('puts the new standby into the plan when the paused one has stayed', async () => {
    const { dr } = sites
    await protect('frozen', 'frozen')
    const { id } = (await dr.api.send('PATCH', '/standby-vms/frozen', { enabled: false })).json()
    await failOver('frozen')
    await done(dr, action('frozen', 'undo-failover'), DISCARD)
    const [member] = (await dr.api.get('/recovery-plans/frozen')).state.vms
    expect([member.id === id, member.status]).toEqual([false, 'ready'])
    expect((await dr.api.get(`/standby-vms/${id}`)).state.status).toBe('paused')
  })

  it('works for a single VM, as does a reversal, after which there is nothing to go back to', async () => {
    const { hq, dr } = sites
    await dr.api.send('DELETE', '/recovery-plans/oops')
    const wanted = { networkMappings: [{ from: 'lan', networkId: 'dr-lan' }] }
    expect(await refusal(hq, `/vms/${(await sites.createVm('plain')).name}/actions/undo-failover`, {})).toContain(
      'has not failed over',
    )
    await done(dr, '/standby-vms/oops/actions/fail-over', wanted)
    await done(dr, '/vms/oops/actions/undo-failover', DISCARD)
    await done(dr, '/standby-vms/oops/actions/fail-over', wanted)
    await done(hq, '/vms/oops/actions/stop')
    await done(dr, '/vms/oops/actions/reverse-replication', DISCARD)
    expect((await ended(dr, '/vms/oops/actions/undo-failover', DISCARD)).error?.message).toContain(
      'no VM to go back to',
    )
    await done(hq, action('oops', 'fail-over'), { type: 'planned' })
    expect(statesOf('oops')).toEqual(['running', 'off superseded'])
  })
})

// Last, because it replaces the link.
it('the sites recognise each other when they are paired again as strangers', async () => {
  const { hq, dr, siteId } = sites
  await protect('again', 'again')
  for (const { api } of [hq, dr]) await api.send('DELETE', `/sites/${siteId}`)
  await pairSites(hq, dr, { hubAccepts: { role: null }, edgeAccepts: { role: null } })
  await failOver('again')
  expect(liveAt('again')).toEqual(['dr'])
  expect(await hq.api.get('/vms/again/site-failover')).toMatchObject({ status: 'superseded', siteId: linkOf(hq)?.id })
})
