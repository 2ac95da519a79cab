import { expect, test } from 'vitest'
import { ApiError } from '../../core/api/errors.ts'
import { sshKeyOf } from '../../testing/ssh-keys.ts'
import { testVms } from '../../testing/vms.ts'
import type { AgentCommand } from '../vm.driver.ts'
import { Guest, GuestCommand, GuestSshKeys } from './guest.schema.ts'

const command = (line: string | string[]) => GuestCommand.parse({ command: line })

/** A running VM whose agent sends the replies of `reply`. */
async function withAgent(reply: (command: AgentCommand) => unknown) {
  const t = await testVms({ wrapDriver: driver => ({ ...driver, askAgent: async (_id, asked) => reply(asked) }) })
  const id = await t.make({ start: true })
  return { guests: t.service.guests, id, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}

test('a guest with an agent reports its system, runs commands and stores files', async () => {
  await using t = await testVms()
  const id = await t.make({ start: true, cloudInit: { user: 'ada' } })
  const { guests } = t.service
  expect(await guests.info(id)).toMatchObject({ agent: true, hostName: 'web-1', users: [{ name: 'ada' }] })
  expect(await guests.run(id, command('echo hello'))).toMatchObject({ exitCode: 0, stdout: '/bin/sh -c echo hello\n' })
  expect(await guests.run(id, command(['/bin/true', 'a b']))).toMatchObject({ stdout: '/bin/true a b\n' })
  const content = Buffer.alloc(150_000, 'abc')
  await guests.writeFile(id, '/root/file', content)
  expect((await guests.readFile(id, '/root/file')).equals(content)).toBe(true)
  await expect(guests.readFile(id, '/none')).rejects.toThrow('No such file')
})

test('without an agent nothing is reported, and actions that need one say so', async () => {
  await using t = await testVms()
  const id = await t.make({ name: 'no-agent', start: true })
  expect(await t.service.guests.info(id)).toMatchObject({ agent: false, system: null })
  await expect(t.service.guests.run(id, command('id'))).rejects.toMatchObject({ code: 'illegal_state' })
  await t.ended(t.service.power(id, 'stop', { name: 'admin' }))
  expect(() => t.service.guests.info(id)).toThrow('is not running')
})

test('what the agent reported is not reused after the VM was started again', async () => {
  await using t = await testVms()
  const id = await t.make({ start: true })
  const started = Date.now()
  await expect.poll(Date.now).toBeGreaterThan(started)
  const before = await t.service.guests.info(id)
  expect(await t.service.guests.info(id)).toBe(before)
  for (const action of ['stop', 'start'] as const) await t.ended(t.service.power(id, action, { name: 'admin' }))
  expect(await t.service.guests.info(id)).not.toBe(before)
})

test('a frozen guest is thawed after its time, and by the next service when this one was killed', async () => {
  await using t = await testVms()
  const id = await t.make({ start: true })
  const isFrozen = async () => await t.driver.askAgent(id, { execute: 'guest-fsfreeze-status' }, 1)
  await t.service.guests.freeze(id, 1)
  expect((await t.service.guests.info(id)).frozen).toBe(true)
  await expect.poll(isFrozen).toBe('thawed')
  await t.service.guests.freeze(id, 60)
  await t.again()
  await expect.poll(isFrozen).toBe('thawed')
  await t.service.guests.freeze(id, 60)
  await t.service.guests.thaw(id)
  expect(await isFrozen()).toBe('thawed')
})

test('a guest that froze without a reply is thawed later, although its agent fails at first', async () => {
  const noReply = () => new ApiError('unavailable', 'no reply')
  const guest = { isFrozen: false, failures: 1 }
  await using t = await withAgent(({ execute }) => {
    if (execute === 'guest-fsfreeze-freeze') {
      guest.isFrozen = true
      throw noReply()
    }
    if (execute === 'guest-fsfreeze-thaw' && guest.failures-- > 0) throw noReply()
    if (execute === 'guest-fsfreeze-thaw') guest.isFrozen = false
  })
  await expect(t.guests.freeze(t.id, 1)).rejects.toThrow('no reply')
  await expect.poll(() => guest.isFrozen).toBe(false)
})

test('oversized replies of a guest are truncated', async () => {
  const lies: Record<string, unknown> = {
    'guest-info': { version: `\u001b[31m${'9'.repeat(10_000)}` },
    'guest-get-osinfo': 'a text',
    'guest-get-users': Array.from({ length: 5000 }, () => ({ user: '\u202eroot\n', 'login-time': 8e12 })),
    'guest-get-fsinfo': [{ mountpoint: '/', type: 'ext4', 'total-bytes': -5 }, null, { mountpoint: 7 }],
    'guest-network-get-interfaces': [{ name: 'eth0', 'ip-addresses': [{ 'ip-address': '<script>' }] }],
  }
  await using t = await withAgent(({ execute }) => lies[execute])
  const guest = await t.guests.info(t.id)
  expect(Guest.safeParse(guest).error).toBeUndefined()
  expect(guest.agentVersion).toMatch(/^\[31m9{200,252}$/)
  expect(guest.users).toHaveLength(64)
  expect(guest.users[0]).toEqual({ name: 'root', since: null })
  expect(guest).toMatchObject({ system: null, fileSystems: [], interfaces: [{ name: 'eth0', addresses: [] }] })
})

test('reading an endless file stops', async () => {
  const chunk = { 'buf-b64': Buffer.alloc(4_000_000).toString('base64'), eof: false }
  await using t = await withAgent(({ execute }) => (execute === 'guest-file-open' ? 1 : chunk))
  await expect(t.guests.readFile(t.id, '/dev/zero')).rejects.toMatchObject({ code: 'too_large' })
})

test('reading a file in pieces of one byte is aborted', async () => {
  let reads = 0
  await using t = await withAgent(({ execute }) => {
    if (execute === 'guest-file-read' && ++reads > 5000) throw new Error('it reads on')
    return execute === 'guest-file-open' ? 1 : { 'buf-b64': 'YQ==', eof: false }
  })
  await expect(t.guests.readFile(t.id, '/dev/zero')).rejects.toThrow('too many chunks')
})

test('an agent that hangs has a limited number of waiting requests', async () => {
  await using t = await withAgent(() => new Promise(() => {}))
  const asked = Array.from({ length: 17 }, () => t.guests.setTime(t.id))
  await expect(asked.at(-1)).rejects.toMatchObject({ code: 'rate_limited' })
})

test.each(['ada.lovelace', 'Administrator', 'ada@corp.example'])('keys can be added for the user %s', user => {
  const request = { user, sshKeys: [sshKeyOf('ada')] }
  expect(GuestSshKeys.parse(request)).toEqual(request)
})
