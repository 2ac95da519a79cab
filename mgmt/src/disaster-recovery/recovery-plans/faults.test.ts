import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { atStep, done, ended, lastRun, post, problemsOf, recoverySites, refusal, SOON } from '../../testing/recovery.ts'
import { pairSites, testSite, untilStatus } from '../../testing/sites.ts'
import { startAfterFailure } from '../../vms/failover/start.ts'
import { hash01 } from '../../vms/sim/load.ts'
import { TARGET_WAIT_MS } from './holder/holders.ts'
import { takeoverStore } from './takeover.store.ts'

vi.setConfig({ testTimeout: 180_000 })
const sites = recoverySites()
const { statesOf, protect } = sites
const AT_SOURCE = ['running', 'absent']
const AT_TARGET = ['off superseded', 'running']

const action = (plan: string, verb = 'fail-over') => `/recovery-plans/${plan}/actions/${verb}`
const planned = (plan: string, more = {}) => ended(sites.dr, action(plan), { type: 'planned', ...more })
const becomes = (name: string, states: string[]) => expect.poll(() => statesOf(name), SOON).toEqual(states)
const resultsOf = async (plan: string) => (await lastRun(sites.dr, plan)).vms.map(vm => vm.status)
const cut = async () => {
  sites.hq.cut()
  await untilStatus('unreachable', sites.siteId, sites.hq, sites.dr)
}

/** A simulated host that boots finds some VMs running, depending on their names. These are off. */
const names = Array.from({ length: 200 }, (_, at) => `v${at}-server`).filter(name => hash01(name) >= 0.65)
const newName = () => names.pop() ?? ''

describe.each([
  ['before', 'shut-down', 1, AT_SOURCE],
  ['after', 'shut-down', 1, AT_SOURCE],
  ['after', 'sync', 2, AT_TARGET],
  ['after', 'promote', 1, AT_TARGET],
] as const)('a planned failover, %s the step %s (%i)', (when, step, nth, outcome) => {
  it('runs the VM at one site when the link is cut', async () => {
    const name = newName()
    await protect(name, name)
    atStep(sites.dr, when, step, cut, nth)
    const { error } = await planned(name)
    if (when === 'after' && step !== 'promote') {
      expect(statesOf(name)[0]).toBe('off failing-over')
      expect(await problemsOf(sites.hq)).toContain(`The failover of ${name} is undecided`)
    }
    if (outcome === AT_SOURCE) expect((await lastRun(sites.dr, name)).vms[0]?.message).toContain('off at both sites')
    else expect(error).toBeNull()
    await sites.reconnect()
    await becomes(name, outcome)
  })

  it('runs the VM at one site when the source reboots', async () => {
    const name = newName()
    await protect(name, name)
    atStep(sites.dr, when, step, () => sites.hq.stop(), nth)
    await planned(name)
    await sites.hq.start()
    await sites.reconnect()
    await becomes(name, outcome)
  })

  it('can be repeated when the target reboots', async () => {
    const name = newName()
    await protect(name, name)
    const restarted = Promise.withResolvers<void>()
    const restart = async () => {
      const { signal } = sites.dr.deps.features.vms.service.backups.context.core.workers
      restarted.resolve(sites.dr.restart())
      await vi.waitUntil(() => signal.aborted, SOON)
      throw signal.reason
    }
    atStep(sites.dr, when, step, restart, nth)
    await post(sites.dr, action(name), { type: 'planned' })
    await restarted.promise
    await sites.reconnect()
    await expect.poll(() => problemsOf(sites.dr), SOON).toContain(`Planned failover of ${name} did not succeed`)
    if (step !== 'promote') await becomes(name, AT_SOURCE)
    expect((await planned(name)).error).toBeNull()
    await becomes(name, AT_TARGET)
  })
})

describe('a planned failover', () => {
  it('gives all VMs back when a guest does not shut down, and stops it only on request', async () => {
    await protect('deaf', 'db-ignores-shutdown', 'app')
    expect((await planned('deaf', { shutdownSeconds: 5 })).error?.message).toContain('did not shut down')
    for (const name of ['db-ignores-shutdown', 'app']) await becomes(name, AT_SOURCE)
    expect((await planned('deaf', { shutdownSeconds: 1, stopAfterTimeout: true })).error).toBeNull()
    expect((await lastRun(sites.dr, 'deaf')).vms[0]?.message).toContain('stopped without a shutdown')
    await becomes('db-ignores-shutdown', AT_TARGET)
  })

  it('leaves each VM running at one site when it is cancelled, and continues when it is repeated', async () => {
    const { dr } = sites
    await protect('half', 'first', 'second')
    const { id } = await dr.api.get('/recovery-plans/half')
    atStep(dr, 'before', 'promote', () => post(dr, `/tasks/${dr.deps.core.tasks.holder(id)?.id}/actions/cancel`))
    expect((await planned('half')).status).toBe('cancelled')
    await becomes('first', AT_TARGET)
    await becomes('second', AT_SOURCE)
    expect((await planned('half')).error).toBeNull()
    await becomes('second', AT_TARGET)
  })

  it('succeeds when another task is already starting the VM', async () => {
    await protect('eager', 'eager')
    atStep(sites.dr, 'before', 'start', () => post(sites.dr, '/vms/eager/actions/start'))
    expect((await planned('eager')).error).toBeNull()
    await becomes('eager', AT_TARGET)
  })

  it('does not start a VM that an administrator has taken back after its last cycle', async () => {
    await protect('back', 'back')
    atStep(sites.dr, 'before', 'promote', async () => {
      await post(sites.hq, '/vms/back/actions/allow-starts')
    })
    expect((await planned('back')).error?.message).toContain('has been abandoned')
    expect(statesOf('back')[1]).toBe('absent')
    await done(sites.hq, '/replications/back/actions/run')
  })

  it('does not start a replica that lacks the last cycle', async () => {
    await protect('stale', 'stale')
    // A scheduled cycle could bring the last changes.
    await sites.hq.api.send('PATCH', '/replications/stale', { enabled: false })
    atStep(sites.dr, 'after', 'shut-down', () =>
      vi.spyOn(sites.hq.deps.features.replication.service, 'cycleNow').mockResolvedValue(),
    )
    expect((await planned('stale')).error?.message).toContain('has lost its last changes')
    await becomes('stale', AT_SOURCE)
  })

  it.each(['prepared', 'promoting'] as const)(
    'has a way out when the host that has written %s is lost',
    async status => {
      const { hq, dr } = sites
      await protect(status, status)
      const { id } = await dr.api.get(`/standby-vms/${status}`)
      const ofLostHost = { status, hostId: newId(), attemptId: newId() }
      atStep(dr, 'before', 'promote', async () => {
        await takeoverStore(dr.deps.core).records.change(id, record => record && { ...record.value, ...ofLostHost })
        throw new Error('the host is lost')
      })
      await planned(status)
      if (status === 'promoting') {
        expect(statesOf(status)).toEqual(['off failing-over', 'absent'])
        await post(hq, `/vms/${status}/actions/allow-starts`)
        await done(hq, `/vms/${status}/actions/start`)
      }
      await becomes(status, AT_SOURCE)
    },
  )

  it('shuts nothing down when a VM could not be created at the target', async () => {
    await protect('taken', 'twin', 'other')
    await sites.dr.api.createVm({ name: 'twin' })
    const { error, log } = await planned('taken')
    expect(error?.message).toContain('already a virtual machine named "twin"')
    expect(JSON.stringify(log)).not.toContain('Shutting down')
  })
})

describe('a plan whose middle VM is deleted or fails', () => {
  it('is tested without them, and does not pass', async () => {
    const { dr } = sites
    await protect('gaps', 'one', 'two', 'three', 'four')
    await dr.api.send('DELETE', '/standby-vms/two')
    await dr.api.send('PATCH', '/standby-vms/three', { name: 'three-error-409-start' })
    expect((await ended(dr, action('gaps', 'test'), {})).status).toBe('failed')
    expect(await resultsOf('gaps')).toEqual(['succeeded', 'failed', 'succeeded', 'succeeded'])
    expect(await refusal(dr, action('gaps'), { type: 'planned' })).toContain('has been deleted')
  })

  it('fails over the others, also during a test', async () => {
    await post(sites.dr, action('gaps', 'test'), { minutes: 5 })
    await ended(sites.dr, action('gaps'), { type: 'unplanned' })
    expect(await resultsOf('gaps')).toEqual(['succeeded', 'failed', 'failed', 'succeeded'])
  })
})

describe('after a failover', () => {
  it('a site that returns starts only the VMs that are still its own', async () => {
    const { hq, dr } = sites
    const [lost, kept] = [newName(), newName()]
    await protect('lost', lost, kept)
    await cut()
    await hq.stop()
    await done(dr, action('lost'), { type: 'unplanned', vms: [lost] })
    await hq.start()
    const byHand = await post(hq, `/vms/${lost}/actions/start`)
    await sites.reconnect()
    expect((await hq.deps.core.tasks.wait(byHand.taskId)).error?.message).toContain('has failed over')
    await becomes(kept, AT_SOURCE)
    const task = { signal: new AbortController().signal, log() {} }
    const times = { lockedMs: 0, failingMs: 0, retryMs: 1, pollMs: 1, roundMs: 1 }
    const { context } = hq.deps.features.vms.service.backups
    await expect(startAfterFailure(context, byHand.resourceId, task, times)).rejects.toThrow('has failed over')
    expect(statesOf(lost)).toEqual(AT_TARGET)
    const { error } = await ended(dr, action('lost', 'reverse'), { vms: [lost] })
    expect(error?.message).toContain('writes that were never replicated')
  })

  it('the last writes are not discarded unasked, even if a planned failover had locked the source', async () => {
    await protect('mixed', 'mixed')
    atStep(sites.dr, 'after', 'shut-down', cut)
    await planned('mixed')
    await done(sites.dr, action('mixed'), { type: 'unplanned' })
    await sites.reconnect()
    expect((await ended(sites.dr, action('mixed', 'reverse'), {})).error?.message).toContain('never replicated')
  })

  it('the superseded VM is not overwritten while it is protected, or its successor is off', async () => {
    const { hq, dr } = sites
    const whyNotReversed = async () => (await ended(dr, action('dear', 'reverse'), {})).error?.message
    await protect('dear', 'dear')
    await hq.api.send('PATCH', '/vms/dear', { protected: true })
    await planned('dear')
    expect(await whyNotReversed()).toContain('is protected')
    await done(dr, '/vms/dear/actions/stop')
    expect(await whyNotReversed()).toContain('the only good copy')
  })

  it('a source that kept running is disconnected and sends nothing more, until an administrator decides', async () => {
    const { hq, dr } = sites
    const isConnected = async () => (await hq.api.get('/vms/split')).config.nics[0].connected
    await protect('split', 'split')
    await cut()
    await done(dr, action('split'), { type: 'unplanned' })
    await sites.reconnect()
    await expect.poll(isConnected, SOON).toBe(false)
    await expect.poll(async () => (await hq.api.send('GET', '/replications/split')).statusCode, SOON).toBe(404)
    expect((await dr.api.send('GET', '/standby-vms/split')).statusCode).toBe(404)
    expect((await ended(dr, action('split', 'reverse'), { discardChanges: true })).error?.message).toContain(
      'still running',
    )
    await post(hq, '/vms/split/actions/allow-starts')
    expect(await isConnected()).toBe(true)
    await done(hq, '/vms/split/actions/stop')
    await done(hq, '/vms/split/actions/start')
  })
})

it('a site forgets the completed failovers that neither a plan nor a paired site can ask about', async () => {
  const { dr, siteId } = sites
  const records = () => takeoverStore(dr.deps.core).records
  await protect('listed', 'listed')
  const { id: plannedId } = await dr.api.get('/standby-vms/listed')
  const common = { attemptId: null, hostId: newId(), name: 'old', sourceVmId: newId(), vm: null }
  await records().put(plannedId, { ...common, status: 'done', siteId: null })
  await records().put(newId(), { ...common, status: 'done', siteId })
  await records().put(newId(), { ...common, status: 'promoting', siteId: null })
  const kept = await records().ids()
  for (const unpaired of [null, newId()]) await records().put(newId(), { ...common, status: 'done', siteId: unpaired })
  await dr.restart()
  await sites.reconnect()
  await expect.poll(() => records().ids(), SOON).toEqual(kept)
})

it('a user of the source can run the plan through the link, and one of a third site cannot', async () => {
  await protect('remote', 'remote')
  const third = await testSite('third')
  onTestFinished(third.close)
  await pairSites(sites.dr, third)
  const path = `/sites/dr/api${action('remote')}`
  expect(await refusal(third, path, { type: 'planned' })).toContain('third site')
  await post(sites.hq, path, { type: 'planned' })
  await becomes('remote', AT_TARGET)
})

it('a plan tests and fails over a standby from backups', async () => {
  const { hq } = sites
  const { id: sourceVmId } = await sites.createVm('archive')
  const location = { type: 's3', endpoint: 's3.example', bucket: 'vault', accessKeyId: 'id', secretAccessKey: 'key' }
  await done(hq, '/backup-targets', { name: 'vault', location, passphrase: 'a passphrase for the tests' })
  await done(hq, '/vms/archive/actions/back-up', { backupTargetId: 'vault' })
  await post(hq, '/standby-vms', { name: 'spare', backupTargetId: 'vault', sourceVmId })
  await expect
    .poll(() => hq.api.get('/standby-vms/spare'), SOON)
    .toMatchObject({ state: { status: 'ready', taskId: null } })
  await post(hq, '/recovery-plans', { name: 'cold', groups: [{ standbyVmIds: ['spare'] }] })
  await done(hq, action('cold', 'test'), {})
  expect(await refusal(hq, action('cold'), { type: 'planned' })).toContain('not replicated from another site')
  await done(hq, action('cold'), { type: 'unplanned' })
  expect(statesOf('spare')[0]).toBe('running')
})

describe('a migration keeps its source', () => {
  const path = (name: string) => `/vms/${name}/actions/migrate-to-site`
  const wanted = () => ({ siteId: sites.siteId, networkMappings: [{ from: 'lan', to: 'dr-lan' }] })

  it('when the guest does not shut down, and abandons the replica', async () => {
    const { name } = await sites.createVm('vm-ignores-shutdown')
    expect((await ended(sites.hq, path(name), { ...wanted(), shutdownSeconds: 1 })).error?.message).toContain(
      'stays at this site',
    )
    await becomes(name, AT_SOURCE)
    expect((await sites.dr.api.get(`/standby-vms/${name}`)).state.status).toBe('abandoned')
  })

  it('when the VM stops at the target', async () => {
    const { name } = await sites.createVm('halts')
    atStep(sites.dr, 'after', 'start', () => done(sites.dr, `/vms/${name}/actions/stop`))
    expect((await ended(sites.hq, path(name), wanted())).error?.message).toContain('The source VM is kept')
    expect(statesOf(name)).toEqual(['off superseded', 'off'])
  })

  it('when the link is cut at the switch', async () => {
    const { name } = await sites.createVm('unsure')
    atStep(sites.dr, 'before', 'promote', cut)
    expect((await ended(sites.hq, path(name), wanted())).error?.message).toContain('stays off here until dr reports')
    await becomes(name, ['off failing-over', 'running'])
    await sites.reconnect()
    await becomes(name, AT_TARGET)
  })

  it('when it has snapshots, or the target only takes replicas', async () => {
    const { hq, dr, siteId } = sites
    const { name } = await sites.createVm('history')
    await done(hq, `/vms/${name}/snapshots`, { name: 'before' })
    expect(await refusal(hq, path(name), wanted())).toContain('has snapshots')
    const { accepts } = (await dr.api.get(`/sites/${siteId}`)).config
    await dr.api.send('PATCH', `/sites/${siteId}`, { accepts: { ...accepts, role: 'operator' } })
    await expect.poll(() => refusal(hq, path(name), { ...wanted(), keepSource: true }), SOON).toContain('Administrator')
  })
})

// Last, because it sets the clock forward.
it('a lost target keeps a VM off only for a while after a boot', async () => {
  const name = newName()
  await protect(name, name)
  await cut()
  await sites.hq.restart()
  const { id } = await sites.hq.api.get(`/vms/${name}`)
  const { mayAutostart } = sites.hq.deps.features.recoveryPlans.service
  expect(await mayAutostart(id)).toBe('later')
  const now = performance.now.bind(performance)
  vi.spyOn(performance, 'now').mockImplementation(() => now() + TARGET_WAIT_MS)
  await becomes(name, AT_SOURCE)
})
