import { expect, test } from 'vitest'
import { testCore } from '../../testing/core.ts'
import { createGuestAddresses } from './addresses.ts'
import { createAgents } from './agent.ts'

function testGuests() {
  const core = testCore()
  const state = { running: ['web', 'mute', 'bare'], connected: ['web', 'mute', 'foreign'] }
  const asked: string[] = []
  const changed: string[] = []
  const driver = { connectedAgents: async () => state.connected }
  const addresses = createGuestAddresses(core.workers, driver, {
    agentOf: createAgents({
      async askAgent(id) {
        asked.push(id)
        if (id === 'mute') throw new Error('no reply')
        return [{ name: 'eth0', 'ip-addresses': [{ 'ip-address': '192.0.2.10' }, { 'ip-address': 'fe80::1' }] }]
      },
    }),
    runningIds: () => state.running,
    configOf: () => undefined,
    notifyUpdated: id => changed.push(id),
  })
  return { addresses, state, asked, changed, [Symbol.asyncDispose]: () => core.close() }
}

test('reads the addresses of running guests, reports only changes, and drops those of VMs that are off', async () => {
  await using t = testGuests()
  await t.addresses.refresh()
  await t.addresses.refresh()
  expect(t.addresses.of('web')).toEqual(['192.0.2.10'])
  expect(t.addresses.of('mute')).toEqual([])
  expect(t.changed).toEqual(['web'])
  t.state.running = []
  await t.addresses.refresh()
  expect(t.addresses.of('web')).toEqual([])
})

test('asks only its own guests with an agent, and drops the addresses when the agent has ended', async () => {
  await using t = testGuests()
  await t.addresses.refresh()
  expect(t.asked).toEqual(['web', 'mute'])
  t.state.connected = []
  await t.addresses.refresh()
  expect(t.addresses.of('web')).toEqual([])
  expect(t.changed).toEqual(['web', 'web'])
  expect(t.asked).toHaveLength(2)
})
