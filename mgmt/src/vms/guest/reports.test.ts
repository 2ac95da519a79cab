import { expect, test } from 'vitest'
import { testCore } from '../../testing/core.ts'
import { createAgents } from './agent.ts'
import { createGuestReports } from './reports.ts'

const fileSystem = (mountpoint: string, type: string, used: number) => ({
  mountpoint,
  type,
  'total-bytes': 1000,
  'used-bytes': used,
})

function testGuests() {
  const core = testCore()
  const state = { running: ['web', 'mute', 'bare'], connected: ['web', 'mute', 'foreign'], silent: ['mute'] }
  const asked: string[] = []
  const changed: string[] = []
  const driver = { connectedAgents: async () => state.connected }
  const reports = createGuestReports(core.workers, driver, {
    agentOf: createAgents({
      async askAgent(id, { execute }) {
        asked.push(id)
        if (state.silent.includes(id)) throw new Error('no reply')
        if (execute === 'guest-get-time') return (Date.now() - 60_000) * 1e6
        if (execute === 'guest-get-fsinfo')
          return [fileSystem('/', 'ext4', 400), fileSystem('/snap', 'squashfs', 1000), fileSystem('/var', 'xfs', 929)]
        return [{ name: 'eth0', 'ip-addresses': [{ 'ip-address': '192.0.2.10' }, { 'ip-address': 'fe80::1' }] }]
      },
    }),
    runningIds: () => state.running,
    notifyUpdated: id => changed.push(id),
  })
  return { reports, state, asked, changed, [Symbol.asyncDispose]: () => core.close() }
}

test('reads addresses and health of running guests, reports only changes, and drops those of VMs that are off', async () => {
  await using t = testGuests()
  await t.reports.refresh()
  await t.reports.refresh()
  expect(t.reports.of('web')).toMatchObject({
    interfaces: [{ addresses: ['192.0.2.10'] }],
    health: {
      agent: 'responding',
      clockOffsetSeconds: -60,
      fullestFileSystem: { mountPoint: '/var', usedPercent: 92 },
    },
  })
  expect(['mute', 'bare'].map(id => t.reports.of(id)?.health.agent)).toEqual(['silent', 'absent'])
  expect(t.changed.sort()).toEqual(['bare', 'mute', 'web'])
  t.state.running = []
  await t.reports.refresh()
  expect(t.reports.of('web')).toBeUndefined()
})

test('asks only its own guests with an agent, and a silent one only once', async () => {
  await using t = testGuests()
  await t.reports.refresh()
  expect(t.asked.sort()).toEqual(['mute', 'web', 'web', 'web'])
  t.state.silent = ['web']
  await t.reports.refresh()
  expect(t.reports.of('web')).toMatchObject({ interfaces: [], health: { fullestFileSystem: { usedPercent: 92 } } })
})
