import { mkdir, mkdtemp, rm, symlink } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { accessTo, type SimulatedHost, simulatedHost } from '../../testing/simulated-hosts.ts'
import { memberStore } from '../membership/member.store.ts'
import { membershipFiles } from '../membership/membership.ts'
import { readKeySet } from './key-set.ts'
import { removalNotices } from './removal-notice.ts'

const SOON = { timeout: 120_000, interval: 200 }
const LONG = { timeout: 600_000 }
const NAMES = ['alpha', 'bravo', 'charlie'] as const
type Name = (typeof NAMES)[number]
const PASSPHRASE = 'a long passphrase of the test'
const LISTS = ['/backup-targets', '/backup-jobs', '/notification-channels', '/settings/secrets']

let directory: string
const hosts = {} as Record<Name, SimulatedHost>
const running = new Set<Name>()
let authorization: string

async function boot(name: Name): Promise<void> {
  const port = hosts[name]?.deps.config.listen.port
  hosts[name] = await simulatedHost(name, { directory: join(directory, name), ...(port && { port }) })
  running.add(name)
}
async function powerOff(name: Name): Promise<void> {
  if (running.delete(name)) await hosts[name].close()
}
const get = async (name: Name, path: string) => Object((await hosts[name].api('GET', path)).body)
const names = async (name: Name, path: string): Promise<string[]> =>
  (await get(name, path)).items.map((item: { name?: string; type?: string }) => item.name ?? item.type).sort()
const create = async (path: string, body: object) =>
  expect(await hosts.alpha.api('POST', path, body)).toMatchObject({ status: 201 })
async function done(name: Name, ...request: Parameters<SimulatedHost['run']>) {
  const task = await hosts[name].run(...request)
  expect(task.error).toBeNull()
  return task
}
const statusOfToken = async (name: Name) => (await hosts[name].send('GET', '/api/v1/vms', { authorization })).statusCode
const keysOf = (name: Name) => readKeySet(membershipFiles(hosts[name].deps.config.stateDir))
const trustsKeyOf = (name: Name) => keysOf('alpha').trusted.some(({ key }) => key === keysOf(name).active.key)
async function declareGone(name: Name) {
  const member = `/cluster/members/${hosts[name].id}`
  await expect.poll(async () => (await get('alpha', `${member}/vm-recovery`)).problem, SOON).toBeNull()
  return await done('alpha', 'POST', `${member}/actions/declare-gone?acceptLoss=data,backup`, { confirmName: name })
}

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'lock-out-'))
  const pools = (name: Name) => join(hosts[name].deps.config.poolDir, 'pools')
  for (const name of NAMES) await boot(name)
  await mkdir(pools('alpha'), { recursive: true })
  for (const name of ['bravo', 'charlie'] as const) {
    await rm(pools(name), { recursive: true, force: true })
    await symlink(pools('alpha'), pools(name))
  }
  await done('alpha', 'POST', '/cluster/members', accessTo(hosts.bravo))
  await done('alpha', 'POST', '/pools', { name: 'nas', source: { type: 'nfs', server: 'nas.example', path: '/vms' } })
  await done('alpha', 'POST', '/backup-targets', {
    name: 'vault',
    location: { type: 'pool', poolId: 'nas' },
    passphrase: PASSPHRASE,
  })
  await create('/backup-jobs', { name: 'nightly', backupTargetId: 'vault', allVms: true, schedule: { every: 'day' } })
  const hook = { type: 'webhook', enabled: false, url: 'https://127.0.0.1:9/hook', secret: PASSPHRASE }
  await create('/notification-channels', { name: 'hook', ...hook })
  const { secret } = await hosts.alpha.deps.tokens.create({ name: 'script', role: 'viewer', expiresInDays: null })
  authorization = `Bearer ${secret}`
}, LONG.timeout)
afterAll(async () => {
  for (const name of NAMES) await powerOff(name)
  await rm(directory, { recursive: true })
}, LONG.timeout)

test('a host that leaves keeps no token, job or secret, except for the backups on its own disk', LONG, async () => {
  await expect.poll(async () => (await get('bravo', '/pools/nas')).state?.status, SOON).toBe('online')
  const hostId = hosts.bravo.id
  await done('bravo', 'POST', '/vms', { name: 'stays', hostId, memoryMiB: 256, nics: [], disks: [{ sizeGiB: 1 }] })
  const { poolId } = (await get('bravo', '/volumes')).items[0].config
  await done('bravo', 'POST', '/backup-targets', {
    name: 'own',
    location: { type: 'pool', poolId },
    passphrase: PASSPHRASE,
  })
  expect(await statusOfToken('bravo')).toBe(200)

  const member = `/cluster/members/${hostId}`
  expect((await hosts.bravo.api('DELETE', member)).body).toMatchObject({ details: { losses: [{ kind: 'backup' }] } })
  await done('bravo', 'DELETE', `${member}?acceptLoss=backup`)
  await expect.poll(() => statusOfToken('bravo'), SOON).toBe(401)
  expect(await Promise.all(LISTS.map(path => names('bravo', path)))).toEqual([['own'], [], [], ['backup-passphrase']])
  expect(await statusOfToken('alpha')).toBe(200)
  expect(await names('alpha', '/backup-jobs')).toEqual(['nightly'])
})

test('the removal of a failed host locks it out; when it returns, it learns that, and forgets', LONG, async () => {
  await done('alpha', 'POST', '/cluster/members', accessTo(hosts.bravo))
  await expect.poll(async () => (await get('bravo', '/pools/nas')).state?.status, SOON).toBe('online')
  const disks = [{ sizeGiB: 1, poolId: 'nas' }]
  await done('bravo', 'POST', '/vms', { name: 'erp', hostId: hosts.bravo.id, memoryMiB: 256, nics: [], disks })
  await done('bravo', 'POST', '/vms/erp/snapshots', { name: 'before' })
  await powerOff('bravo')
  expect(trustsKeyOf('bravo')).toBe(true)
  await declareGone('bravo')
  expect(trustsKeyOf('bravo')).toBe(false)
  expect(await get('alpha', '/cluster/keys')).toMatchObject({ incomplete: false, removedHosts: [] })

  await boot('bravo')
  await expect.poll(async () => (await hosts.bravo.cluster()).id, SOON).toBeNull()
  await expect.poll(() => statusOfToken('bravo'), SOON).toBe(401)
  expect(await names('bravo', '/backup-targets')).toEqual(['own'])
  expect([await names('alpha', '/vms'), await names('bravo', '/vms')]).toEqual([['erp'], ['stays']])
  expect(await names('bravo', '/volumes')).toEqual(['stays-disk-1'])
})

test('a notice goes to no caller without a former key, and to no member', LONG, async () => {
  const query = `/api/v1/cluster/removal-notice?proof=${'0'.repeat(64)}&host=`
  for (const id of [hosts.bravo.id, newId()])
    expect((await hosts.alpha.send('GET', query + id)).json()).toEqual({ notice: null })
  await done('alpha', 'POST', '/cluster/members', accessTo(hosts.bravo))
  const { config, core } = hosts.bravo.deps
  const local = {
    current: { membership: { generation: 1 } },
    files: membershipFiles(config.stateDir),
    hostId: core.hostId,
  }
  expect(await removalNotices(local as never).ask(await memberStore(core.store).list())).toBe(false)
})

test('while another host is down the rotation waits, and it follows when that one is back', LONG, async () => {
  await done('alpha', 'POST', '/cluster/members', accessTo(hosts.charlie))
  const voters = async () => (await hosts.alpha.cluster()).members.filter(({ voter }) => voter)
  await expect.poll(voters, SOON).toHaveLength(3)
  await powerOff('bravo')
  await powerOff('charlie')
  await expect.poll(async () => (await hosts.alpha.cluster()).readOnlyReason, SOON).not.toBeNull()
  await done('alpha', 'POST', '/cluster/actions/continue-alone', { confirmName: 'cluster' })
  const { log } = await vi.waitFor(() => declareGone('bravo'), SOON)
  expect(log.at(-1)?.message).toMatch(/^The keys are rotated later, automatically. charlie is not responding/)
  expect((await get('alpha', '/cluster/keys')).removedHosts).toEqual(['bravo'])
  expect(await hosts.alpha.deps.features.cluster.service.hostsToLockOut()).toEqual(['bravo'])

  await boot('charlie')
  await expect.poll(async () => (await get('alpha', '/cluster/keys')).removedHosts, SOON).toEqual([])
  expect([trustsKeyOf('bravo'), trustsKeyOf('charlie')]).toEqual([false, true])
  await boot('bravo')
  await expect.poll(async () => (await hosts.bravo.cluster()).id, SOON).toBeNull()
})
