import { expect, test } from 'vitest'
import { z } from 'zod'
import { CloudInitInput, StoredCloudInit } from '../../model/guest/cloud-init.schema.ts'
import { CLOUD_INIT } from '../../testing/domain-spec.ts'
import { kindPrefix } from '../../testing/keys.ts'
import { sshKeyOf } from '../../testing/ssh-keys.ts'
import { NETWORK_ID, testVms } from '../../testing/vms.ts'
import { shownCloudInit, withAccess } from './cloud-init.ts'
import { seedFiles } from './seed.rules.ts'

const PASSWORD = 'correct horse'
const ask = (change: Record<string, unknown> = {}) => CloudInitInput.parse({ user: 'ada', ...change })

test('a password is stored as a hash, and the API shows neither it nor custom YAML', async () => {
  await using t = await testVms()
  const userData = 'write_files: [{path: /root/token, content: s3cret}]'
  const id = await t.make({ name: 'web_1', cloudInit: { user: 'ada', password: PASSWORD, userData } })
  const { vm } = t.service.get(id)
  expect(vm.config.cloudInit).toMatchObject({ user: 'ada', hostName: 'web-1', hasPassword: true, hasUserData: true })
  expect(JSON.stringify(vm)).not.toMatch(/\$6\$|s3cret|correct horse/)
  expect(t.service.userData(id)).toBe(userData)
  const stored = JSON.stringify((await t.core.store.list(kindPrefix('vms'))).entries)
  expect(stored).toContain('$6$')
  expect(stored).not.toContain(PASSWORD)
})

test('a change keeps the password and custom YAML that it does not name, also while the VM runs', async () => {
  await using t = await testVms()
  const id = await t.make({ start: true, cloudInit: { password: PASSWORD, userData: 'packages: [nginx]' } })
  const save = async (cloudInit: CloudInitInput) =>
    (await t.service.update(id, { cloudInit }, t.service.get(id).revision)).vm.config.cloudInit
  const before = t.service.get(id).vm.config.cloudInit
  expect(await save(ask({ user: before?.user, hostName: before?.hostName }))).toEqual(before)
  const changed = await save(ask({ hostName: 'db.example.org' }))
  expect(changed).toMatchObject({ hostName: 'db.example.org', hasPassword: true, hasUserData: true })
  expect(Date.parse(changed?.changedAt ?? '')).toBeGreaterThanOrEqual(Date.parse(before?.changedAt ?? ''))
  expect(await save(ask({ password: null, userData: '' }))).toMatchObject({ hasPassword: false, hasUserData: false })
})

test('adding cloud-init to a running VM requires a restart', async () => {
  await using t = await testVms()
  const id = await t.make({ start: true })
  await t.service.update(id, { cloudInit: ask() }, t.service.get(id).revision)
  await expect.poll(() => t.service.get(id).vm.state.restartRequired).toBe(true)
})

test('each adapter has its own fixed address, also after another one was removed', async () => {
  await using t = await testVms()
  const nics = [{ networkId: NETWORK_ID }, { networkId: NETWORK_ID }]
  const [first, second] = ['192.0.2.10/24', '198.51.100.2/24'].map(each => ({ addresses: [each] }))
  const id = await t.make({ nics, cloudInit: { network: first, otherNetworks: [second, null] } })
  const settings = () => t.service.get(id).vm.config.cloudInit
  const before = settings()
  expect(before?.otherNetworks).toEqual([{ ...second, gateways: [], nameServers: [] }])
  const save = async (cloudInit: CloudInitInput) =>
    await t.service.update(id, { cloudInit }, t.service.get(id).revision)
  await save(ask({ user: before?.user, hostName: before?.hostName, network: first }))
  expect(settings()).toEqual(before)
  await t.service.removeNic(id, t.service.get(id).vm.config.nics[0]?.id ?? '')
  expect(settings()?.network).toMatchObject(second ?? {})
  expect(settings()).not.toHaveProperty('otherNetworks')
})

test.each([
  [{ user: 'Ada Lovelace' }, 'user'],
  [{ sshKeys: ['AAAAC3NzaC1lZDI1NTE5 without its kind'] }, 'sshKeys.0'],
  [{ hostName: 'web_1' }, 'hostName'],
  [{ password: 'two\nlines' }, 'password'],
  [{ network: { addresses: ['192.0.2.10'] } }, 'network.addresses.0'],
])('%j is refused at %s', (change, path) => {
  const problems = CloudInitInput.safeParse(change).error?.issues.map(issue => issue.path.join('.'))
  expect(problems).toEqual([path])
})

test('keys and addresses are accepted in their usual formats', () => {
  const key = sshKeyOf('ada')
  const input = ask({ sshKeys: [` ${key}\n`], network: { addresses: ['192.0.2.10/255.255.255.0'] } })
  expect(input.sshKeys).toEqual([key])
  expect(input.network?.addresses).toEqual(['192.0.2.10/24'])
})

test('keys keep their options, also for a clone, and are stored where earlier versions do not read them', async () => {
  await using t = await testVms()
  const sshKeys = [sshKeyOf('ada'), `from="192.0.2.0/24" ${sshKeyOf('eve')}`]
  const id = await t.make({ cloudInit: { sshKeys } })
  expect(t.service.get(id).vm.config.cloudInit?.sshKeys).toEqual(sshKeys)
  const { entries } = await t.core.store.list(kindPrefix('vms'))
  const VmRecord = z.object({ config: z.object({ cloudInit: StoredCloudInit }) })
  const stored = VmRecord.parse(entries[0]?.value).config.cloudInit
  expect(stored.sshKeys).toEqual([sshKeyOf('ada')])
  const driver = { hashPassword: async () => '' }
  expect(shownCloudInit(await withAccess(driver, stored, { user: 'eve' })).sshKeys).toEqual(sshKeys)
  expect(shownCloudInit(await withAccess(driver, stored, { sshKeys: [] })).sshKeys).toEqual([])
})

test('stored keys and user data that would be refused now still open, and reach the guest', () => {
  const old = { ...CLOUD_INIT, sshKeys: [`ssh-rsa ${'A'.repeat(40)}`], userData: '#ps1\nnetwork: {version: 2}' }
  const userData = seedFiles('vm', { nics: [] }, StoredCloudInit.parse(old))['user-data']
  expect(userData).toContain(btoa(old.userData))
})

test('user data that cloud-init would not understand is refused like any other invalid field', async () => {
  await using t = await testVms()
  const issues = [{ in: 'body', path: 'cloudInit.userData', message: expect.stringContaining('Line 1') }]
  await expect(t.make({ cloudInit: { userData: 'a: [' } })).rejects.toMatchObject({
    code: 'invalid_request',
    details: { issues },
  })
})

test('user data that is too long is not parsed', () => {
  const { error } = CloudInitInput.safeParse({ userData: 'a: [\n'.repeat(20_000) })
  expect(error?.issues).toMatchObject([{ code: 'too_big' }])
})
