import { expect, it } from 'vitest'
import { done, ended, post, recoverySites, SOON } from '../../testing/recovery.ts'
import { REASONS } from './source/cycle.rules.ts'

const sites = recoverySites()

async function remove(name: string) {
  const { hq } = sites
  await done(hq, `/vms/${name}/actions/stop`)
  const { taskId } = (await hq.api.send('DELETE', `/vms/${name}?acceptLoss=replica`)).json()
  expect((await hq.deps.core.tasks.wait(taskId)).error).toBeNull()
  expect((await hq.api.send('GET', `/replications/${name}`)).statusCode).toBe(404)
}

async function expectSuperseded(name: string) {
  const { hq } = sites
  // The start is refused, or fails when the other site has been asked.
  const started = await hq.api.send('POST', `/vms/${name}/actions/start`)
  if (started.statusCode === 202) await hq.deps.core.tasks.wait(started.json().taskId)
  await expect.poll(() => sites.statesOf(name), SOON).toEqual(['off superseded', 'running'])
}

const undo = (name: string) => `/deleted-items/${name}/actions/restore`
const differencesOf = async (name: string) => (await post(sites.hq, `${undo(name)}?dryRun=true`, {})).differences

it('the replication of a VM from the recycle bin continues with its replica, which can fail over', async () => {
  const { hq, dr } = sites
  await sites.protect('web', 'web')
  const before = await hq.api.get('/replications/web')
  const { disks } = (await dr.api.get('/standby-vms/web')).state
  await remove('web')

  expect(await differencesOf('web')).toEqual([])
  await done(hq, undo('web'), {})
  await done(hq, '/replications/web/actions/run')
  const { id, config, state } = await hq.api.get('/replications/web')
  expect([id, config, state.standby]).toEqual([before.id, before.config, before.state.standby])
  expect(state.replicaTime > before.state.replicaTime).toBe(true)
  // The record of the changed blocks ended with the VM.
  expect(state.lastComparison.reason).toBe(REASONS.reset)
  expect((await dr.api.get('/standby-vms')).items).toMatchObject([{ id, state: { status: 'ready', disks } }])

  await done(hq, '/vms/web/actions/start')
  await done(dr, '/recovery-plans/web/actions/fail-over', { type: 'planned' })
  expect(sites.statesOf('web')).toEqual(['off superseded', 'running'])
})

it('it continues by itself, and under another name if its own is taken', async () => {
  const { hq, siteId } = sites
  await sites.protect('db', 'db')
  const before = await hq.api.get('/replications/db')
  await remove('db')
  await sites.createVm('newer')
  await post(hq, '/replications', { name: 'db', vmId: 'newer', siteId, intervalSeconds: 3600 })

  await done(hq, undo('db'), {})
  const current = () => hq.api.get(`/replications/${before.id}`)
  await expect.poll(async () => (await current()).state.replicaTime > before.state.replicaTime, SOON).toBe(true)
  expect((await current()).name).toMatch(/^db-/)
})

it('a VM whose replica has failed over in the meantime comes back superseded', async () => {
  const { hq, dr } = sites
  await sites.protect('mail', 'mail')
  await remove('mail')
  await done(dr, '/recovery-plans/mail/actions/fail-over', { type: 'unplanned' })

  await done(hq, undo('mail'), {})
  await expectSuperseded('mail')
})

it('a VM that was deleted while it was superseded comes back superseded', async () => {
  const { hq, dr } = sites
  await sites.protect('erp', 'erp')
  await done(dr, '/recovery-plans/erp/actions/fail-over', { type: 'planned' })
  const { taskId } = (await hq.api.send('DELETE', '/vms/erp?acceptLoss=replica')).json()
  expect((await hq.deps.core.tasks.wait(taskId)).error).toBeNull()

  await done(hq, undo('erp'), {})
  await expectSuperseded('erp')
})

it('a replication whose replica was deleted in the meantime says so', async () => {
  const { hq, dr, siteId } = sites
  await sites.createVm('wiki')
  await post(hq, '/replications', { name: 'wiki', vmId: 'wiki', siteId, intervalSeconds: 3600 })
  await done(hq, '/replications/wiki/actions/run')
  await remove('wiki')
  expect((await dr.api.send('DELETE', '/standby-vms/wiki?acceptLoss=replica,data')).statusCode).toBe(204)

  await done(hq, undo('wiki'), {})
  expect((await ended(hq, '/replications/wiki/actions/run')).error?.message).toContain('was deleted at the target')
  expect((await hq.api.get('/replications/wiki')).state.replicaTime).toBeNull()
})

it('a replication within the cluster continues too', async () => {
  const { hq } = sites
  await done(hq, '/pools', { name: 'nas', source: { type: 'nfs', server: 'nas.example', path: '/vms' } })
  const disks = [{ sizeGiB: 1, poolId: 'local' }]
  const { state } = await hq.api.createVm({ name: 'near', memoryMiB: 256, disks, start: true })
  const target = { siteId: null, targetHost: state.hostId, targetPool: 'nas' }
  const { id } = await post(hq, '/replications', { name: 'near', vmId: 'near', ...target, intervalSeconds: 3600 })
  await done(hq, '/replications/near/actions/run')
  await remove('near')

  await done(hq, undo('near'), {})
  await done(hq, '/replications/near/actions/run')
  expect(await hq.api.get('/standby-vms/near')).toMatchObject({ id, state: { status: 'ready' } })
})
