import { afterAll, afterEach, beforeAll, expect, test } from 'vitest'
import { newId } from '../core/lib/id.ts'
import { parseAcceptance } from '../core/loss/acceptance.ts'
import { checkLoss, inScope } from '../core/loss/check-loss.ts'
import type { Loss } from '../core/loss/loss.schema.ts'
import { type ApiClient, apiClient } from '../testing/api-client.ts'
import { type ProtectedVms, protectedVms } from '../testing/protected-vms.ts'
import { created, tokenWith } from '../testing/tenants.ts'
import { createProtectionService } from './protection.service.ts'

let t: ProtectedVms
/** Its requests for the VMs are forwarded. */
let onBravo: ApiClient

beforeAll(async () => {
  t = await protectedVms()
  onBravo = apiClient(t.bravo, await t.alpha.token('administrator'))
})
afterEach(async () => {
  await t.succeed('PATCH', '/vms/tagged', { tags: ['important'], restartElsewhere: null })
  await t.build()
})
afterAll(() => t.close())

const protectionsOf = async (name: string) =>
  (await onBravo.get('/vms')).items.find((vm: { name: string }) => vm.name === name).state.protections
const untag = (query = '', api = onBravo) => api.send('PATCH', `/vms/tagged${query}`, { tags: [] })
const outcome = async (...request: Parameters<ApiClient['send']>) => (await t.api.send(...request)).json()

test('VMs show their protections on every host, also when a job or a group changes', async () => {
  await expect.poll(() => protectionsOf('named')).toEqual(['backup', 'filter', 'failover', 'replica'])
  await expect.poll(() => protectionsOf('filed')).toEqual(['backup', 'filter', 'encryption'])
  await t.succeed('PATCH', '/backup-jobs/weekly', { enabled: false })
  await t.succeed('PATCH', '/security-groups/closed', { mode: 'log' })
  await expect.poll(() => protectionsOf('filed')).toEqual(['encryption'])
})

test('a refusal lists all losses, in a dry run too, and only all of their kinds or their ticket accept them', async () => {
  const refused = await untag()
  const resource = { kind: 'vms', name: 'tagged' }
  const losses = ['backup', 'filter'].map(kind => ({ kind, resource }))
  expect([refused.statusCode, refused.json()]).toMatchObject([
    409,
    { code: 'would_lose', details: { losses, total: 2 } },
  ])
  expect(refused.json().message).toMatch(/no longer be backed up.*acceptLoss=backup,filter\.$/)
  const { details } = refused.json()
  for (const query of ['?dryRun=true', '?acceptLoss=backup', '?acceptLoss=', '?acceptLoss=t0123456789abcdef'])
    expect((await untag(query)).json().details).toEqual(details)
  for (const value of ['all', 'true', 'backup,', 'Backup'])
    expect((await untag(`?acceptLoss=${value}`)).statusCode).toBe(400)
  const other = await t.api.send('PATCH', `/vms/filed?acceptLoss=${details.ticket}`, { folderId: null })
  expect(other.statusCode).toBe(409)

  for (const query of ['?dryRun=true&acceptLoss=backup&acceptLoss=filter', `?acceptLoss=${details.ticket}`])
    expect((await untag(query)).statusCode).toBe(200)
  expect((await t.api.get('/vms/tagged')).state.protections).toEqual(['failover'])
  const recorded = async () =>
    (await t.api.get('/timeline?limit=20')).items.flatMap((each: { changes: object[] }) => each.changes)
  await expect.poll(recorded).toContainEqual({ field: 'acceptLoss', from: null, to: 'backup, filter', hidden: false })
})

test('a request accepts only the protection that it names', async () => {
  const off = { restartElsewhere: false }
  expect((await outcome('PATCH', '/vms/tagged', { ...off, tags: [] })).details.total).toBe(2)
  expect((await outcome('PATCH', '/vms/tagged', off)).state.protections).toEqual(['backup', 'filter'])
  expect((await outcome('PATCH', '/folders/databases', { parentId: null })).details.losses).toMatchObject([
    { kind: 'backup' },
  ])
})

test('a refusal does not use up an Idempotency-Key, and the acceptance is no part of it', async () => {
  const headers = { 'idempotency-key': newId() }
  const clone = (query: string) =>
    onBravo.send('POST', `/vms/filed/actions/clone${query}`, { name: 'plain', poolId: 'nas' }, headers)
  const { ticket } = (await clone('')).json().details
  const id = await t.api.completed(clone(`?acceptLoss=${ticket}`))
  expect((await clone('')).json().resourceId).toBe(id)
  await t.succeed('DELETE', '/vms/plain')
})

test('members see and accept the losses of their VMs', async () => {
  const { id } = await created(t.api, '/folders', { name: 'shop', projectId: 'other' })
  await created(t.api, '/folders', { name: 'inner', parentId: id, projectId: 'other' })
  const vmId = await t.run('/vms', { name: 'till', projectId: 'other', hostId: t.alpha.id, folderId: 'other:inner' })
  await t.succeed('PATCH', '/backup-jobs/weekly', { folderIds: [id] })
  const member = apiClient(
    t.bravo,
    await tokenWith(t.api, 'member', { name: 'member', roleId: 'administrator', projectId: 'other' }),
  )
  await expect.poll(async () => (await member.send('GET', `/vms/${vmId}`)).statusCode).toBe(200)
  const { details } = (await member.send('PATCH', `/vms/${vmId}`, { folderId: null })).json()
  expect(details).toMatchObject({ losses: [{ kind: 'backup', resource: { name: 'till' } }], total: 1 })
  expect((await member.send('PATCH', `/vms/${vmId}?acceptLoss=${details.ticket}`, { folderId: null })).statusCode).toBe(
    200,
  )
})

test('nothing discards the data of a protected VM', async () => {
  const { config } = await t.api.get('/vms/named')
  const backupId = (await t.api.get('/backups')).items.find(({ vmName }: { vmName: string }) => vmName === 'named').id
  const refusal = { code: 'illegal_state', message: expect.stringContaining('protected') }
  const disk = `/vms/named/disks/${config.disks[0].id}`
  expect(await outcome('DELETE', `${disk}?deleteVolume=true&acceptLoss=data`)).toMatchObject(refusal)
  await t.run('/vms/named/snapshots', { name: 'now' })
  const revert = '/vms/named/snapshots/now/actions/revert'
  expect(await outcome('POST', `${revert}?acceptLoss=data`, { discardCurrentState: true })).toMatchObject(refusal)
  const restore = `/backup-targets/vault/backups/${backupId}/actions/restore?acceptLoss=data,failover`
  expect(await outcome('POST', restore, { replaceVmId: 'named' })).toMatchObject(refusal)
  expect(await outcome('DELETE', '/vms/named?acceptLoss=data')).toMatchObject(refusal)
  await t.run(revert, {})
})

test('the replica of an encrypted VM goes to an encrypted pool, if there is one', async () => {
  const wanted = { name: 'filed', vmId: 'filed', intervalSeconds: 86_400 }
  expect((await outcome('POST', '/replications', wanted)).details.losses).toMatchObject([{ kind: 'encryption' }])
  const source = { type: 'disk', disk: 'ata-Simulated_SSD_DATA1', encrypted: true }
  await t.run('/pools', { name: 'safe-too', source, passphrase: 'another long passphrase', hostId: t.bravo.id })
  await expect
    .poll(async () => (await t.api.get('/pools')).items)
    .toContainEqual(expect.objectContaining({ name: 'safe-too' }))
  expect((await created(t.api, '/replications', wanted)).state.standby.poolName).toBe('safe-too')
})

const lossOf = (kind: Loss['kind']): Loss => ({
  kind,
  resource: { kind: 'pools', id: 'p', name: 'p' },
  message: 'Lost.',
})

test('a request that is judged twice gets one ticket for both', () => {
  const attempt = (ticket: string) => {
    const judge = t.alpha.deps.features.protections.service
    try {
      inScope({ judge, acceptance: parseAcceptance(ticket), named: [], isOver: false }, () => {
        for (const kind of ['data', 'uptime'] as const) checkLoss({ losses: [lossOf(kind)] })
      })
      return 'done'
    } catch (error) {
      return Object(error).details.ticket
    }
  }
  expect(attempt(attempt(''))).toMatch(/^t\w+\.t\w+$/)
  expect(attempt(attempt(attempt('')))).toBe('done')
})

test('a loss that a task commits unasked is a problem until the protection is back', async () => {
  const service = createProtectionService(t.alpha.deps.core, { isStrict: false })
  await service.start()
  await untag('?acceptLoss=backup,filter')
  await expect.poll(() => protectionsOf('tagged')).toEqual(['failover'])
  const { id, name } = await t.api.get('/vms/tagged')
  service.overlooked('Revert tagged', [{ ...lossOf('backup'), resource: { kind: 'vms', id, name } }])
  expect(service.problems()).toMatchObject([{ title: 'tagged has lost a protection' }])
  await t.succeed('PATCH', '/vms/tagged', { tags: ['important'] })
  await expect.poll(() => service.problems()).toEqual([])
  await service.close()
})
