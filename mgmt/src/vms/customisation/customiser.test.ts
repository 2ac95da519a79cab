import { expect, test } from 'vitest'
import { VmClone, VmUpdate } from '../../model/vms/vm.schema.ts'
import { kindPrefix } from '../../testing/keys.ts'
import { sshKeyOf } from '../../testing/ssh-keys.ts'
import { BY, type TestVmsOptions, testVms } from '../../testing/vms.ts'
import type { AgentCommand } from '../vm.driver.ts'

const KEY = sshKeyOf('ada')

/** A VM without cloud-init, whose guest runs the scripts in `scripts`, and is connected at that time or not. */
async function original(options: TestVmsOptions = {}, onScript: () => unknown = () => {}) {
  const scripts: { script: string; connected: boolean | undefined }[] = []
  const t = await testVms({
    ...options,
    wrapDriver: driver => ({
      ...driver,
      async askAgent(id: string, command: AgentCommand, seconds: number) {
        if (command.execute === 'guest-exec') {
          const script = Buffer.from(String(command.arguments?.['input-data']), 'base64').toString()
          scripts.push({ script, connected: (await driver.get(id))?.live?.nics[0]?.connected })
          await onScript()
        }
        return await driver.askAgent(id, command, seconds)
      },
    }),
  })
  const id = await t.make({ name: 'web', start: true })
  const clone = async (wanted: Record<string, unknown> = {}) => {
    const { task, vmId } = await t.service.clone(id, VmClone.parse({ name: 'copy', ...wanted }), BY)
    expect((await t.core.tasks.wait(task.id)).error).toBeNull()
    return vmId
  }
  const connected = async (vmId: string) => {
    const { live, hardware } = (await t.driver.get(vmId)) ?? {}
    return [live?.nics[0]?.connected, hardware?.nics[0]?.connected]
  }
  return { t, id, clone, connected, scripts, [Symbol.asyncDispose]: () => t[Symbol.asyncDispose]() }
}

const stored = async ({ core }: Awaited<ReturnType<typeof testVms>>) =>
  JSON.stringify((await core.store.list(kindPrefix('vms'))).entries)

test('the agent gives a clone its own identity and users before it is connected, once', async () => {
  await using s = await original()
  // Its agent has responded.
  await s.t.service.guests.info(s.id)
  const copy = await s.clone({ access: { user: 'ada', password: 'correct horse', sshKeys: [KEY] } })
  const { config, state } = s.t.service.get(copy).vm
  expect(config.customisation).toEqual({ hostName: 'copy', user: 'ada' })
  expect(state.problem).toBeNull()
  expect(await stored(s.t)).not.toContain('correct horse')
  await s.t.ended(s.t.service.power(copy, 'start', BY))
  await expect.poll(() => s.t.service.get(copy).vm.config.customisation).toBeUndefined()
  await expect.poll(() => s.connected(copy)).toEqual([true, true])
  expect(s.scripts).toEqual([{ script: expect.stringContaining(KEY), connected: false }])
  expect(s.scripts[0]?.script).toMatch(/^new='copy'$/m)
  const [before, after] = [s.id, copy].map(id => s.t.service.get(id).vm.config.nics[0]?.mac)
  expect(s.scripts[0]?.script).toContain(`s/${before}/${after}/gI`)
  expect(await stored(s.t)).not.toContain('$6$')
  await expect
    .poll(() => s.t.service.get(copy).vm.state)
    .toMatchObject({ power: 'running', problem: null, pending: [], guestAgent: true })
  await s.t.ended(s.t.service.power(copy, 'stop', BY))
  await s.t.ended(s.t.service.power(copy, 'start', BY))
  expect(s.scripts).toHaveLength(1)
})

test('the next service continues after a kill', async () => {
  const reached = Promise.withResolvers<void>()
  const killed = Promise.withResolvers<void>()
  await using s = await original({}, () => {
    reached.resolve()
    return killed.promise
  })
  const copy = await s.clone({ customise: true, start: true })
  await reached.promise
  // The next service asks the real agent.
  const next = await s.t.again()
  await expect.poll(() => next.get(copy).vm.config.customisation).toBeUndefined()
  await expect.poll(() => s.connected(copy)).toEqual([true, true])
  killed.reject(new Error('killed'))
})

test('without an agent, a clone stays disconnected and says why, until it is connected as it is', async () => {
  await using s = await original({ agentMs: 10 })
  const copy = await s.clone({ name: 'no-agent', customise: true, start: true })
  const vm = () => s.t.service.get(copy).vm
  await expect.poll(() => vm().state.problem).toMatch(/disconnected: The guest agent did not respond/)
  expect(await s.connected(copy)).toEqual([false, false])
  await s.t.service.update(copy, VmUpdate.parse({ customisation: null }), s.t.service.get(copy).revision)
  expect(await s.connected(copy)).toEqual([true, true])
  expect(vm()).toMatchObject({ state: { problem: null, pending: [] } })
  expect(vm().config).not.toHaveProperty('customisation')
})

test('a guest that refuses is not connected, and the task shows its reason', async () => {
  await using s = await original({}, () => {
    throw new Error('Command guest-exec has been disabled')
  })
  const copy = await s.clone({ customise: true, start: true })
  await expect.poll(() => s.t.service.get(copy).vm.state.problem).toMatch(/has been disabled/)
  expect(await s.connected(copy)).toEqual([false, false])
})

test('clones of a VM whose agent has never responded are connected as they are, unless requested otherwise', async () => {
  await using s = await original()
  const copy = await s.clone({ start: true })
  expect(await s.connected(copy)).toEqual([true, true])
  expect(s.t.service.get(copy).vm.config.customisation).toBeUndefined()
  const wanted = (more: object) => s.t.service.clone(s.id, VmClone.parse({ name: 'other', ...more }), BY)
  const access = { user: 'ada', sshKeys: [KEY] }
  await expect(wanted({ customise: false, access })).rejects.toMatchObject({ code: 'invalid_request' })
  await expect(wanted({ access: { sshKeys: [KEY] } })).rejects.toThrow('Enter the user')
  // The disks of a clone that never ran have the identity of its original.
  const first = await s.clone({ name: 'first', customise: true })
  const { task, vmId } = await s.t.service.clone(first, VmClone.parse({ name: 'second.example.org' }), BY)
  await s.t.core.tasks.wait(task.id)
  expect(s.t.service.get(vmId).vm.config.customisation).toEqual({ hostName: 'second' })
})

test('only Linux guests can be customised', async () => {
  await using t = await testVms()
  const id = await t.make({ guestType: 'windows' })
  const clone = t.service.clone(id, VmClone.parse({ name: 'copy', customise: true }), BY)
  await expect(clone).rejects.toThrow('Linux')
})
